package io.cyxcloud.perf.metadata;

import io.cyxcloud.events.log.EventLog;
import io.cyxcloud.events.object.ObjectAttributes;
import io.cyxcloud.events.object.ObjectBody;
import io.cyxcloud.events.object.ObjectCommand.CommitObject;
import io.cyxcloud.events.object.ObjectContent;
import io.cyxcloud.events.object.ObjectIdentity;
import io.cyxcloud.events.object.ObjectVersion;
import io.cyxcloud.events.object.WriteCondition;
import io.cyxcloud.events.topic.RecordKeys;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.CommandId;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.events.value.StreamManifest;
import io.cyxcloud.events.value.VersionId;
import io.cyxcloud.events.value.WrappedKey;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Generates the benchmark's commits: 16 MiB single-stream objects, as a gateway would commit them.
 */
final class BenchObjects {
    private static final int APPENDS_IN_FLIGHT_MAX = 20_000;
    private static final int SIZE_BYTES = 16 << 20;
    private static final int CHUNK_BYTES = 4 << 20;
    private static final long LEASE_MS = 86_400_000;
    private static final WrappedKey KEY =
            new WrappedKey(
                    "bench",
                    Bytes.copyOf(new byte[60]),
                    Bytes.copyOf(new byte[WrappedKey.NONCE_PREFIX_BYTES]));

    private final BucketId bucket;

    BenchObjects(BucketId bucket) {
        this.bucket = bucket;
    }

    BucketId bucket() {
        return bucket;
    }

    /** Returns a typical application key, with 1,000 objects per prefix. */
    static String key(long number) {
        return "folder-%06d/object-%09d".formatted(number / 1_000, number);
    }

    CommitObject commit(long number) {
        long nowMs = System.currentTimeMillis();
        StreamManifest stream =
                new StreamManifest(
                        new StreamId(UUID.randomUUID()),
                        CHUNK_BYTES,
                        SIZE_BYTES / CHUNK_BYTES,
                        SIZE_BYTES,
                        KEY,
                        CHUNK_BYTES,
                        nowMs + LEASE_MS,
                        null);
        ObjectVersion version =
                new ObjectVersion(
                        new ObjectIdentity(new VersionId(UUID.randomUUID()), nowMs),
                        ObjectContent.withoutParts(
                                "d41d8cd98f00b204e9800998ecf8427e",
                                Map.of("CRC64NVME", "AAAAAAAAAAA="),
                                new ObjectBody.Streamed(List.of(stream))),
                        ObjectAttributes.DEFAULT.withMetadata(
                                Map.of("content-type", "application/octet-stream"), Map.of()));
        return CommitObject.withoutAnnotations(
                new CommandId(UUID.randomUUID()),
                bucket,
                key(number),
                version,
                new WriteCondition.Always());
    }

    /**
     * Appends the commits for a range of object numbers concurrently, and waits until all are in
     * the log.
     */
    void append(EventLog log, long from, long end) throws InterruptedException {
        append(log, from, end, this::commit);
    }

    static void append(EventLog log, long from, long end, LongFunction<CommitObject> commits)
            throws InterruptedException {
        Semaphore free = new Semaphore(APPENDS_IN_FLIGHT_MAX);
        AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();
        int partitions = log.partitionCount(Topics.OBJECT_COMMANDS);
        for (long number = from; number < end && failure.get() == null; number++) {
            CommitObject commit = commits.apply(number);
            byte[] key = RecordKeys.ofObject(commit.bucket(), commit.key());
            free.acquire();
            var _ =
                    log.append(
                                    Topics.OBJECT_COMMANDS,
                                    RecordKeys.partition(key, partitions),
                                    key,
                                    commit)
                            .whenComplete((_, failed) -> {
                                free.release();
                                if (failed != null) {
                                    failure.compareAndSet(null, failed);
                                }
                            });
        }
        free.acquire(APPENDS_IN_FLIGHT_MAX);
        Throwable failed = failure.get();
        if (failed != null) {
            throw new CompletionException("could not append a commit to the log", failed);
        }
    }
}
