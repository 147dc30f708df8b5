package io.cyxcloud.server.replication;

import io.cyxcloud.events.log.ConsumerLoop;
import io.cyxcloud.events.log.KafkaAccess;
import io.cyxcloud.events.state.BucketRow;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.ingest.error.IngestException;
import io.cyxcloud.ingest.keys.SecretCipher;
import io.cyxcloud.placement.api.Metadata;
import io.cyxcloud.server.background.PollLoop;
import io.cyxcloud.server.migration.RemoteStore;
import io.cyxcloud.server.s3client.http.RawS3Client;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the replication of all buckets in one of the cluster's consoles: the one that a consumer
 * group assigns the partition of {@code cyx.bucket-events}. A cluster without targets has no such
 * group. Thread-safe.
 */
public final class ReplicationWorker implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ReplicationWorker.class);
    private static final String GROUP = "cyx-replication";
    private static final Duration IDLE_POLL = Duration.ofSeconds(60);
    private static final Duration POLL = Duration.ofSeconds(5);

    /** Receives the progress of all buckets every few seconds. */
    public interface Listener {
        void onProgress(List<ReplicationProgress> buckets);
    }

    private final Metadata metadata;
    private final KafkaAccess kafka;
    private final SecretCipher secrets;
    private final Supplier<RawS3Client> gateway;
    private final Listener listener;
    private final Map<BucketId, BucketReplication> running = new ConcurrentHashMap<>();
    private final PollLoop loop;
    private volatile @Nullable ConsumerLoop election;
    private volatile @Nullable RawS3Client own;
    private volatile boolean isLeader;

    /** Starts the worker. The supplier opens a client of this cluster, with the root key. */
    public ReplicationWorker(
            Metadata metadata,
            KafkaAccess kafka,
            SecretCipher secrets,
            Supplier<RawS3Client> gateway,
            Listener listener) {
        this.metadata = metadata;
        this.kafka = kafka;
        this.secrets = secrets;
        this.gateway = gateway;
        this.listener = listener;
        this.loop = new PollLoop("replication", this::supervise);
    }

    /** Returns the value of {@link ReplicationTarget#encryptedStore}. */
    public String encrypt(String bucket, RemoteStore store) {
        return store.encrypt(secrets, ReplicationTarget.subject(bucket));
    }

    /** Makes the worker read the targets now. */
    public void wake() {
        loop.wake();
    }

    private Duration supervise() {
        if (!isLeader) {
            stopAllBut(Set.of());
        }
        List<BucketRow> buckets = ReplicationTarget.buckets(metadata, "").toList();
        if (election == null && !buckets.isEmpty()) {
            election =
                    new ConsumerLoop(
                            "replication-leader",
                            List.of(Topics.BUCKET_EVENTS),
                            () -> kafka.groupConsumer(GROUP, Map.of("auto.offset.reset", "latest")),
                            Election::new);
        }
        stopAllBut(buckets.stream().map(BucketRow::bucket).collect(Collectors.toSet()));
        for (BucketRow bucket : buckets) {
            if (isLeader) {
                ReplicationTarget.store(metadata)
                        .read(bucket.name())
                        .ifPresent(target -> follow(bucket, target));
            }
        }
        listener.onProgress(
                buckets.stream()
                        .flatMap(bucket -> ReplicationProgress.read(metadata, bucket).stream())
                        .toList());
        return buckets.isEmpty() ? IDLE_POLL : POLL;
    }

    private void follow(BucketRow bucket, ReplicationTarget target) {
        BucketReplication current = running.get(bucket.bucket());
        if (current != null && !current.follow(target)) {
            running.remove(bucket.bucket());
            current.close();
        }
        if (target.paused() || running.containsKey(bucket.bucket())) {
            return;
        }
        RawS3Client local = Objects.requireNonNullElseGet(own, gateway);
        own = local;
        try {
            RemoteStore store =
                    RemoteStore.decrypt(
                            secrets,
                            ReplicationTarget.subject(bucket.name()),
                            target.encryptedStore());
            running.put(
                    bucket.bucket(),
                    new BucketReplication(metadata, bucket, target, local, store.open()));
        } catch (IngestException e) {
            String problem = "cannot decrypt the target's credentials; register it again";
            ReplicationTarget.store(metadata)
                    .update(
                            bucket.name(),
                            found ->
                                    found.filter(one -> !one.problem().equals(problem))
                                            .map(one -> one.withProgress(one.scan(), problem)))
                    .ifPresent(_ -> LOG.warn("replication of {}: {}", bucket.name(), problem, e));
        }
    }

    private void stopAllBut(Set<BucketId> kept) {
        running.forEach((id, one) -> {
            if (!kept.contains(id) && running.remove(id, one)) {
                one.close();
            }
        });
    }

    private final class Election implements ConsumerLoop.Handler {
        private final Consumer<?, ?> consumer;

        Election(Consumer<?, ?> consumer) {
            this.consumer = consumer;
        }

        @Override
        public void onRecords(ConsumerRecords<byte[], byte[]> records) {
            if (!records.isEmpty()) {
                wake();
            }
        }

        @Override
        public void onAssigned() {
            isLeader = !consumer.assignment().isEmpty();
            wake();
        }

        @Override
        public void onRevoked() {
            isLeader = false;
            stopAllBut(Set.of());
            wake();
        }
    }

    @Override
    public void close() {
        loop.close();
        Optional.ofNullable(election).ifPresent(ConsumerLoop::close);
        stopAllBut(Set.of());
        Optional.ofNullable(own).ifPresent(RawS3Client::close);
    }
}
