package io.cyxcloud.s3.snowball;

import io.cyxcloud.events.object.ObjectAttributes;
import io.cyxcloud.events.object.ObjectCommand.CommitObject;
import io.cyxcloud.ingest.api.BodySource;
import io.cyxcloud.placement.api.query.StoredSize;
import io.cyxcloud.s3.auth.core.Authentication;
import io.cyxcloud.s3.auth.core.SigningMethod;
import io.cyxcloud.s3.body.Upload;
import io.cyxcloud.s3.object.ObjectBodies;
import io.cyxcloud.s3.object.PutObject;
import io.cyxcloud.s3.object.RequestedAttributes;
import io.cyxcloud.s3.protocol.core.Operation;
import io.cyxcloud.s3.protocol.core.S3Error;
import io.cyxcloud.s3.protocol.core.S3Exception;
import io.cyxcloud.s3.request.OperationHandler;
import io.cyxcloud.s3.request.Reply;
import io.cyxcloud.s3.request.S3Call;
import io.cyxcloud.s3.request.S3ErrorMapper;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.jspecify.annotations.Nullable;

/**
 * Unpacks one tar archive into objects. Each entry is authorized and stored as a PutObject while
 * the archive arrives. The commits wait until the whole body is verified, so a failure before that
 * leaves only shards, which expire with their leases. Confined to the request's thread.
 */
public final class SnowballUpload {
    /** Entries up to this size are buffered and stored concurrently, so that they share packs. */
    private static final int BUFFERED_BYTES_MAX = 256 << 10;

    private static final int STORES_IN_FLIGHT_MAX = 32;
    private static final int COMMIT_BATCH_KEYS = 128;

    /** An inline body stays in memory until its commit, so further ones go to the disks. */
    private static final int INLINE_BYTES_MAX = 4 << 20;

    /** Estimates of the heap for a command, and for each of its headers and tags, without text. */
    private static final int COMMAND_BYTES = 768;

    private static final int FIELD_BYTES = 96;

    /** For the buffers and waiting commands of all archives together. */
    private static final int MEMORY_BYTES_MAX =
            Math.clamp(Runtime.getRuntime().maxMemory() / 8, 48 << 20, 1 << 30);

    private static final Semaphore MEMORY = new Semaphore(MEMORY_BYTES_MAX);

    private record Store(String name, int bufferBytes, CompletableFuture<CommitObject> result) {}

    private final S3Call call;
    private final EntryRequests requests;
    private final boolean ignoresDirectories;
    private final boolean continuesAfterErrors;
    private final Function<StoredSize, Optional<String>> quota;
    private final Deque<Store> stores = new ArrayDeque<>();

    /** By key. As in tar, a later entry replaces an earlier one. */
    private final Map<String, CommitObject> commits = new LinkedHashMap<>();

    private int reservedBytes;
    private int inlineBytes;
    private @Nullable S3Exception firstRejection;

    private SnowballUpload(S3Call call) {
        this.call = call;
        requests = new EntryRequests(call);
        ignoresDirectories = requests.option("ignore-dirs");
        continuesAfterErrors = requests.option("ignore-errors");
        quota = call.quotas().startBatch(call.bucketRow());
    }

    /** Returns a handler that unpacks archives, and passes other requests to {@code put}. */
    public static OperationHandler orElse(OperationHandler put) {
        return call ->
                RequestedAttributes.isArchive(call.headers()) && !isForOneKey(call)
                        ? new SnowballUpload(call).run()
                        : put.handle(call);
    }

    /** The holder of a form or a presigned URL must not get the signer's access to other keys. */
    private static boolean isForOneKey(S3Call call) {
        return call.context().operation() == Operation.POST_OBJECT
                || (call.signature() instanceof Authentication.Signed signed
                        && signed.method().location() != SigningMethod.Location.HEADER);
    }

    private Reply run() throws IOException {
        try {
            Upload upload = call.upload();
            storeAll(upload);
            Upload.Digests digests = upload.finish();
            commitAll();
            if (firstRejection != null) {
                throw firstRejection;
            }
            return new Reply.Empty(200, PutObject.checksumHeaders(digests.checksums()))
                    .with(Map.of("ETag", "\"" + digests.md5() + "\""));
        } catch (UncheckedIOException e) {
            throw e.getCause();
        } finally {
            MEMORY.release(reservedBytes);
        }
    }

    private void storeAll(Upload upload) throws IOException {
        // minio-go uses this name, and writes no end marker.
        boolean needsEnd = !call.key().startsWith("snowball-upload-");
        try (ArchiveReader archive = new ArchiveReader(upload, needsEnd, this::reserve);
                ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            for (var next = archive.next(); next.isPresent(); next = archive.next()) {
                TarArchiveEntry entry = next.get();
                if (!EntryRequests.isRoot(entry) && !(ignoresDirectories && entry.isDirectory())) {
                    stores.add(start(entry, archive, threads));
                    collect(STORES_IN_FLIGHT_MAX - 1);
                }
            }
            collect(0);
        }
    }

    private Store start(TarArchiveEntry entry, ArchiveReader archive, Executor threads) {
        if (entry.getSize() > BUFFERED_BYTES_MAX) {
            var result =
                    CompletableFuture.supplyAsync(
                            () -> store(entry, archive, false), Runnable::run);
            archive.onStall(() -> {});
            return new Store(entry.getName(), 0, result);
        }
        int sizeBytes = (int) entry.getSize();
        boolean inline =
                sizeBytes
                        <= Math.min(
                                call.backend().inlineSizeBytesMax().getAsInt(),
                                INLINE_BYTES_MAX - inlineBytes);
        inlineBytes += inline ? sizeBytes : 0;
        reserve(sizeBytes);
        ByteBuffer content = archive.readAll();
        BodySource body = into -> content.hasRemaining() ? ObjectBodies.move(content, into) : -1;
        return new Store(
                entry.getName(),
                inline ? 0 : sizeBytes,
                CompletableFuture.supplyAsync(() -> store(entry, body, inline), threads));
    }

    /** Thread-safe. */
    private CommitObject store(TarArchiveEntry entry, BodySource body, boolean mayInline) {
        try {
            return PutObject.store(
                            requests.of(entry),
                            () -> Upload.of(body, entry.getSize()),
                            this::reserveQuota,
                            mayInline)
                    .commit();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void reserveQuota(int objectCount, long sizeBytes) {
        Optional<String> excess = quota.apply(new StoredSize(objectCount, sizeBytes));
        if (excess.isPresent()) {
            throw S3Error.QUOTA_EXCEEDED.failure(excess.get());
        }
    }

    /** Takes the results of stores in order, and waits while too many remain. */
    private void collect(int remainingMax) {
        while (!stores.isEmpty()
                && (stores.size() > remainingMax || stores.element().result().isDone())) {
            Store store = stores.remove();
            Optional<CommitObject> result = await(store.name(), store.result());
            MEMORY.release(store.bufferBytes());
            reservedBytes -= store.bufferBytes();
            result.ifPresent(commit -> {
                reserve(heapBytes(commit));
                commits.put(commit.key(), commit);
            });
        }
    }

    private void commitAll() {
        List<CommitObject> all = List.copyOf(commits.values());
        for (int from = 0; from < all.size(); from += COMMIT_BATCH_KEYS) {
            var batch = all.subList(from, Math.min(all.size(), from + COMMIT_BATCH_KEYS));
            var replies =
                    call.backend()
                            .metadata()
                            .executeAll(batch.stream().map(call::prepare).toList());
            for (int i = 0; i < batch.size(); i++) {
                var _ = await(batch.get(i).key(), replies.get(i).thenApply(S3ErrorMapper::written));
            }
        }
    }

    /** Returns nothing if the entry was rejected and the request goes on without it. */
    private <T> Optional<T> await(String name, CompletableFuture<T> result) {
        try {
            return Optional.of(result.join());
        } catch (CompletionException e) {
            if (!(e.getCause() instanceof S3Exception cause)) {
                throw e.getCause() instanceof RuntimeException other ? other : e;
            }
            S3Exception named =
                    cause.error()
                            .failure("Archive entry '%s': %s".formatted(name, cause.text()))
                            .withHeaders(cause.headers());
            if (!continuesAfterErrors) {
                throw named;
            }
            firstRejection = Objects.requireNonNullElse(firstRejection, named);
            return Optional.empty();
        }
    }

    private static int heapBytes(CommitObject commit) {
        ObjectAttributes attributes = commit.version().attributes();
        return COMMAND_BYTES
                + 2 * (commit.key() + attributes.acl() + attributes.encryption()).length()
                + Stream.of(attributes.headers(), attributes.userMetadata(), attributes.tags())
                        .flatMap(fields -> fields.entrySet().stream())
                        .mapToInt(field -> FIELD_BYTES + 2 * field.toString().length())
                        .sum();
    }

    private void reserve(int sizeBytes) {
        if (sizeBytes > MEMORY_BYTES_MAX - reservedBytes) {
            throw S3Error.ENTITY_TOO_LARGE.failure(
                    "This server has memory for only %d entries of the archive. Split it."
                            .formatted(commits.size()));
        }
        if (!MEMORY.tryAcquire(sizeBytes)) {
            throw S3Error.SLOW_DOWN.failure();
        }
        reservedBytes += sizeBytes;
    }
}
