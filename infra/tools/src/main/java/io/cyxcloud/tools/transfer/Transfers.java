package io.cyxcloud.tools.transfer;

import io.cyxcloud.events.file.DurableFiles;
import io.cyxcloud.server.error.OperatorException;
import io.cyxcloud.tools.transfer.TransferLocation.Local;
import io.cyxcloud.tools.transfer.TransferLocation.Remote;
import io.cyxcloud.tools.transfer.core.MirrorPlan;
import io.cyxcloud.tools.transfer.core.TransferItem;
import io.vertx.core.Context;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.s3.model.PutObjectRequest;
import software.amazon.awssdk.services.s3.model.Tag;
import software.amazon.awssdk.services.s3.model.Tagging;
import software.amazon.awssdk.transfer.s3.S3TransferManager;
import software.amazon.awssdk.transfer.s3.progress.TransferListener;

/**
 * Copies files and objects in parallel, using multipart transfers for large ones. A download
 * appears under its final name only when it is complete. Failures are reported and do not stop the
 * other copies. Blocking.
 */
public final class Transfers implements AutoCloseable {
    private static final int PARALLELISM = 16;

    private final S3Endpoint source;
    private final S3Endpoint endpoint;
    private final CopySettings settings;
    private final ObjectCopier copier;
    private final S3TransferManager manager;

    /** Transfers one item. */
    interface Step {
        void run(TransferItem item) throws IOException;
    }

    /**
     * An object's metadata.
     *
     * @param headers HTTP headers, by lower-case name
     */
    public record ObjectAttributes(
            String storageClass,
            Map<String, String> headers,
            Map<String, String> userMetadata,
            Map<String, String> tags) {}

    public Transfers(S3Endpoint endpoint) {
        this(endpoint, endpoint, new CopySettings(null, true));
    }

    /**
     * Prepares transfers.
     *
     * @param source serves the sources of copies between buckets; may be {@code endpoint}, which
     *     serves everything else
     */
    public Transfers(S3Endpoint source, S3Endpoint endpoint, CopySettings settings) {
        this.source = source;
        this.endpoint = endpoint;
        this.settings = settings;
        this.copier = new ObjectCopier(source, endpoint, settings);
        this.manager = S3TransferManager.builder().s3Client(endpoint.client()).build();
    }

    S3Endpoint source() {
        return source;
    }

    boolean isSameBucket(Remote object) {
        return copier.isSameBucket(object);
    }

    /** Plans the changes that make {@code target} a mirror of {@code source}. */
    public MirrorPlan compare(TransferLocation source, TransferLocation target) throws IOException {
        return MirrorPlan.of(list(source), TransferListing.of(target, endpoint));
    }

    /** Plans a copy of everything in {@code source}. */
    public MirrorPlan planFullCopy(TransferLocation source) throws IOException {
        return MirrorPlan.of(list(source), new TreeMap<>());
    }

    private SortedMap<String, TransferItem> list(TransferLocation source) throws IOException {
        if (source instanceof Local(Path path) && !Files.isDirectory(path)) {
            throw new OperatorException(path + " is not a directory");
        }
        return TransferListing.of(source, this.source);
    }

    /**
     * Returns the size and modification time of one file or object. The item's name is not
     * meaningful.
     */
    public TransferItem find(TransferLocation location) throws IOException {
        return switch (location) {
            case Remote remote -> source.find(remote);
            case Local(Path path) -> {
                if (!Files.isRegularFile(path)) {
                    throw new OperatorException(
                            Files.exists(path)
                                    ? path + " is not a file; use -r to copy a directory"
                                    : path + " does not exist");
                }
                yield new TransferItem(
                        "", Files.size(path), Files.getLastModifiedTime(path).toMillis());
            }
        };
    }

    /** Copies items from below {@code source} to below {@code target}, and reports each failure. */
    public void copy(
            TransferLocation source,
            TransferLocation target,
            List<TransferItem> items,
            TransferProgress progress) {
        forEach(
                items,
                progress,
                item ->
                        copy(
                                source.resolve(item.name()),
                                target.resolve(item.name()),
                                item,
                                progress));
    }

    /** Runs a step for each item in parallel, and reports each failure. */
    static void forEach(List<TransferItem> items, TransferProgress progress, Step step) {
        try (ExecutorService workers =
                Executors.newFixedThreadPool(PARALLELISM, Thread.ofVirtual().factory())) {
            for (TransferItem item : items) {
                workers.execute(() -> {
                    try {
                        step.run(item);
                    } catch (IOException | RuntimeException e) {
                        progress.printLine(item.name() + ": " + describe(e));
                    }
                });
            }
        }
    }

    /** Includes the exception type, because a file system exception's message is only the path. */
    private static String describe(Exception failure) {
        return failure instanceof OperatorException
                ? String.valueOf(failure.getMessage())
                : failure.toString();
    }

    /** Copies one file or object. */
    public void copy(
            TransferLocation source,
            TransferLocation target,
            TransferItem item,
            TransferProgress progress)
            throws IOException {
        copyData(source, target, item, progress);
        progress.fileCompleted();
    }

    /** Copies one file or object without counting it as completed. */
    void copyData(
            TransferLocation source,
            TransferLocation target,
            TransferItem item,
            TransferProgress progress)
            throws IOException {
        ByteProgressListener listener = new ByteProgressListener(progress);
        switch (source) {
            case Local(Path path) -> {
                if (!(target instanceof Remote remote)) {
                    throw new OperatorException("the source or the target must be s3://BUCKET/KEY");
                }
                upload(path, remote, listener);
            }
            case Remote remote -> {
                switch (target) {
                    case Local(Path path) -> download(remote, path, item, listener);
                    case Remote to -> copier.copy(remote, to, listener::setTransferred);
                }
            }
        }
        listener.setTransferred(item.sizeBytes());
    }

    private void upload(Path file, Remote target, TransferListener listener) {
        upload(
                file,
                PutObjectRequest.builder()
                        .bucket(target.bucket())
                        .key(target.key())
                        .storageClass(settings.storageClass())
                        .build(),
                List.of(listener));
    }

    /** Uploads a file with the given metadata. */
    public void upload(Path file, Remote target, ObjectAttributes attributes) {
        Map<String, String> headers = attributes.headers();
        PutObjectRequest request =
                PutObjectRequest.builder()
                        .bucket(target.bucket())
                        .key(target.key())
                        .storageClass(attributes.storageClass())
                        .contentType(headers.get("content-type"))
                        .contentEncoding(headers.get("content-encoding"))
                        .contentLanguage(headers.get("content-language"))
                        .contentDisposition(headers.get("content-disposition"))
                        .cacheControl(headers.get("cache-control"))
                        .websiteRedirectLocation(headers.get("x-amz-website-redirect-location"))
                        .metadata(attributes.userMetadata())
                        .tagging(tagging(attributes.tags()))
                        .build();
        upload(file, request, List.of());
    }

    private static @Nullable Tagging tagging(Map<String, String> tags) {
        return tags.isEmpty()
                ? null
                : Tagging.builder()
                        .tagSet(
                                tags.entrySet().stream()
                                        .map(tag ->
                                                Tag.builder()
                                                        .key(tag.getKey())
                                                        .value(tag.getValue())
                                                        .build())
                                        .toList())
                        .build();
    }

    private void upload(Path file, PutObjectRequest request, List<TransferListener> listeners) {
        var _ =
                S3Endpoint.await(
                        manager.uploadFile(up ->
                                        up.source(file)
                                                .transferListeners(listeners)
                                                .putObjectRequest(request))
                                .completionFuture());
    }

    private void download(Remote source, Path file, TransferItem item, TransferListener listener)
            throws IOException {
        Path absolute = file.toAbsolutePath();
        DurableFiles.createParents(absolute);
        Path part = absolute.resolveSibling("." + UUID.randomUUID() + ".part");
        try {
            var _ =
                    S3Endpoint.await(
                            manager.downloadFile(down ->
                                            down.destination(part)
                                                    .addTransferListener(listener)
                                                    .getObjectRequest(get ->
                                                            get.bucket(source.bucket())
                                                                    .key(source.key())))
                                    .completionFuture());
            Files.setLastModifiedTime(part, FileTime.fromMillis(item.modifiedMs()));
            DurableFiles.move(part, absolute);
        } finally {
            Files.deleteIfExists(part);
        }
    }

    /** Deletes the given items below a location. */
    public void delete(TransferLocation location, List<TransferItem> items) throws IOException {
        switch (location) {
            case Local _ -> {
                for (TransferItem item : items) {
                    if (location.resolve(item.name()) instanceof Local(Path file)) {
                        Files.deleteIfExists(file);
                    }
                }
            }
            case Remote remote -> {
                String prefix = remote.asDirectory().key();
                for (int i = 0; i < items.size(); i += S3Endpoint.DELETE_BATCH_MAX) {
                    endpoint.delete(
                            remote.bucket(),
                            items
                                    .subList(
                                            i,
                                            Math.min(items.size(), i + S3Endpoint.DELETE_BATCH_MAX))
                                    .stream()
                                    .map(item -> prefix + item.name())
                                    .toList());
                }
            }
        }
    }

    /** Reports the progress of one copy, which may restart from zero. */
    private static final class ByteProgressListener implements TransferListener {
        private final TransferProgress progress;
        private final AtomicLong bytes = new AtomicLong();

        ByteProgressListener(TransferProgress progress) {
            this.progress = progress;
        }

        void setTransferred(long now) {
            progress.addBytes(now - bytes.getAndSet(now));
        }

        @Override
        public void bytesTransferred(Context.BytesTransferred context) {
            setTransferred(context.progressSnapshot().transferredBytes());
        }
    }

    @Override
    public void close() {
        manager.close();
    }
}
