package io.cyxcloud.infra.transfer;

import io.cyxcloud.events.file.DurableFiles;
import io.cyxcloud.infra.OperatorException;
import io.cyxcloud.infra.transfer.Place.Local;
import io.cyxcloud.infra.transfer.Place.Remote;
import io.cyxcloud.infra.transfer.core.Item;
import io.cyxcloud.infra.transfer.core.MirrorPlan;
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
 * Copies files and objects, some at a time, large ones in parts. A file appears under its name when
 * it is whole. What fails is told, and the rest goes on. Blocking.
 */
public final class Transfers implements AutoCloseable {
    private static final int AT_ONCE = 16;

    private final S3Endpoint endpoint;
    private final S3TransferManager manager;

    /**
     * What an object has beside its bytes.
     *
     * @param headers of HTTP, by lower-case name
     */
    public record Traits(
            String storageClass,
            Map<String, String> headers,
            Map<String, String> userMetadata,
            Map<String, String> tags) {}

    public Transfers(S3Endpoint endpoint) {
        this.endpoint = endpoint;
        this.manager = S3TransferManager.builder().s3Client(endpoint.client()).build();
    }

    /** What it takes to make {@code target} the copy of {@code source}. */
    public MirrorPlan compare(Place source, Place target) throws IOException {
        return MirrorPlan.of(list(source), Listing.of(target, endpoint));
    }

    /** The same for an empty target. */
    public MirrorPlan all(Place source) throws IOException {
        return MirrorPlan.of(list(source), new TreeMap<>());
    }

    private SortedMap<String, Item> list(Place source) throws IOException {
        if (source instanceof Local(Path path) && !Files.isDirectory(path)) {
            throw new OperatorException(path + " is no folder");
        }
        return Listing.of(source, endpoint);
    }

    /** One file or object; the name of the item does not count. */
    public Item find(Place place) throws IOException {
        return switch (place) {
            case Remote remote -> endpoint.find(remote);
            case Local(Path path) -> {
                if (!Files.isRegularFile(path)) {
                    throw new OperatorException(
                            Files.exists(path)
                                    ? path + " is no file: -r copies a folder"
                                    : "there is no " + path);
                }
                yield new Item("", Files.size(path), Files.getLastModifiedTime(path).toMillis());
            }
        };
    }

    /** Copies what lies below one place to below another; what fails is told. */
    public void copy(Place source, Place target, List<Item> items, Progress progress) {
        try (ExecutorService workers =
                Executors.newFixedThreadPool(AT_ONCE, Thread.ofVirtual().factory())) {
            for (Item item : items) {
                workers.execute(() -> {
                    try {
                        copy(source.below(item.name()), target.below(item.name()), item, progress);
                    } catch (IOException | RuntimeException e) {
                        progress.say(item.name() + ": " + why(e));
                    }
                });
            }
        }
    }

    /** Those of files say the file alone in their message. */
    private static String why(Exception failure) {
        return failure instanceof OperatorException
                ? String.valueOf(failure.getMessage())
                : failure.toString();
    }

    /** Copies one. */
    public void copy(Place source, Place target, Item item, Progress progress) throws IOException {
        Moved moved = new Moved(progress);
        switch (source) {
            case Local(Path path) -> {
                if (!(target instanceof Remote remote)) {
                    throw new OperatorException("one of the two must be s3://BUCKET/KEY");
                }
                upload(path, remote, moved);
            }
            case Remote remote -> {
                switch (target) {
                    case Local(Path path) -> download(remote, path, item, moved);
                    case Remote to -> copy(remote, to);
                }
            }
        }
        moved.upTo(item.sizeBytes());
        progress.ended();
    }

    private void upload(Path file, Remote target, TransferListener listener) {
        upload(
                file,
                PutObjectRequest.builder().bucket(target.bucket()).key(target.key()).build(),
                List.of(listener));
    }

    /** Uploads a file as an object that has this, too. */
    public void upload(Path file, Remote target, Traits traits) {
        Map<String, String> headers = traits.headers();
        PutObjectRequest request =
                PutObjectRequest.builder()
                        .bucket(target.bucket())
                        .key(target.key())
                        .storageClass(traits.storageClass())
                        .contentType(headers.get("content-type"))
                        .contentEncoding(headers.get("content-encoding"))
                        .contentLanguage(headers.get("content-language"))
                        .contentDisposition(headers.get("content-disposition"))
                        .cacheControl(headers.get("cache-control"))
                        .websiteRedirectLocation(headers.get("x-amz-website-redirect-location"))
                        .metadata(traits.userMetadata())
                        .tagging(tagging(traits.tags()))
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
                S3Endpoint.answer(
                        manager.uploadFile(up ->
                                        up.source(file)
                                                .transferListeners(listeners)
                                                .putObjectRequest(request))
                                .completionFuture());
    }

    private void download(Remote source, Path file, Item item, TransferListener listener)
            throws IOException {
        Path absolute = file.toAbsolutePath();
        DurableFiles.createParents(absolute);
        Path part = absolute.resolveSibling("." + UUID.randomUUID() + ".part");
        try {
            var _ =
                    S3Endpoint.answer(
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

    /** The endpoint copies by itself. */
    private void copy(Remote source, Remote target) {
        var _ =
                S3Endpoint.answer(
                        manager.copy(copy ->
                                        copy.copyObjectRequest(ask ->
                                                ask.sourceBucket(source.bucket())
                                                        .sourceKey(source.key())
                                                        .destinationBucket(target.bucket())
                                                        .destinationKey(target.key())))
                                .completionFuture());
    }

    /** Deletes what lies below a place. */
    public void delete(Place place, List<Item> items) throws IOException {
        switch (place) {
            case Local _ -> {
                for (Item item : items) {
                    if (place.below(item.name()) instanceof Local(Path file)) {
                        Files.deleteIfExists(file);
                    }
                }
            }
            case Remote remote -> {
                String prefix = remote.asFolder().key();
                for (int i = 0; i < items.size(); i += S3Endpoint.DELETED_AT_ONCE) {
                    endpoint.delete(
                            remote.bucket(),
                            items
                                    .subList(
                                            i,
                                            Math.min(items.size(), i + S3Endpoint.DELETED_AT_ONCE))
                                    .stream()
                                    .map(item -> prefix + item.name())
                                    .toList());
                }
            }
        }
    }

    /** Bytes of one copy, which may begin anew. */
    private static final class Moved implements TransferListener {
        private final Progress progress;
        private final AtomicLong bytes = new AtomicLong();

        Moved(Progress progress) {
            this.progress = progress;
        }

        void upTo(long now) {
            progress.moved(now - bytes.getAndSet(now));
        }

        @Override
        public void bytesTransferred(Context.BytesTransferred context) {
            upTo(context.progressSnapshot().transferredBytes());
        }
    }

    @Override
    public void close() {
        manager.close();
    }
}
