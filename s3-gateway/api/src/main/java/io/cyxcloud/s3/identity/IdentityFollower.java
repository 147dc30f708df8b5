package io.cyxcloud.s3.identity;

import io.cyxcloud.events.integrity.IntegrityState;
import io.cyxcloud.events.log.IdentityReplay;
import io.cyxcloud.events.log.IntegrityView;
import io.cyxcloud.events.log.KafkaAccess;
import io.cyxcloud.events.log.LogReader;
import io.cyxcloud.events.thread.BackgroundThread;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.s3.auth.core.AccessKeys;
import io.cyxcloud.s3.protocol.core.S3Error;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.common.TopicPartition;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Follows {@code cyx.identity-events} from the beginning on its own thread, and publishes the users
 * to {@link UserCredentials} once it has caught up. If reading fails, the users are withdrawn until
 * the topic has been read again, so that a deleted key is not accepted. Thread-safe.
 */
public final class IdentityFollower implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(IdentityFollower.class);
    private static final Duration RETRY_INTERVAL = Duration.ofSeconds(1);
    private static final Duration LAG_MAX = Duration.ofSeconds(10);
    private static final Duration LAG_POLL_INTERVAL = Duration.ofMillis(5);
    private static final Duration STOP_MAX = Duration.ofSeconds(5);

    private final KafkaAccess kafka;
    private final UserCredentials credentials;
    private final BackgroundThread thread = new BackgroundThread("identity-events");
    private final BackgroundThread renewal = new BackgroundThread("identity-lease");
    private final BackgroundThread.Task awaitFold;
    private final IntegrityView integrity;

    /** The offset below which all events are published; -1 before the first read. */
    private volatile long nextOffset = -1;

    /**
     * Starts the follower thread.
     *
     * @param awaitFold returns once the events of all earlier identity commands can be read
     * @param endOffset returns the topic's current end, for the {@link IdentityLease}
     */
    public IdentityFollower(
            KafkaAccess kafka,
            UserCredentials credentials,
            BackgroundThread.Task awaitFold,
            Callable<Long> endOffset) {
        this.awaitFold = awaitFold;
        this.kafka = kafka;
        this.credentials = credentials;
        this.integrity =
                new IntegrityView(
                        kafka,
                        state -> {
                            if (state.finding() == null) {
                                restart();
                            }
                        });
        var lease = new IdentityLease(endOffset, System::nanoTime);
        credentials.acceptUsersWhile(lease::isValid);
        thread.start(this::follow);
        renewal.start(() -> {
            while (renewal.pause(RETRY_INTERVAL)) {
                lease.renew(nextOffset);
            }
        });
    }

    /** Reads the current identities. Blocking; throws rather than return a part of them. */
    public static AccessKeys readOnce(KafkaAccess kafka) {
        try (LogReader reader = IdentityReplay.reader(kafka)) {
            return IdentityReplay.read(reader, AccessKeys::new, AccessKeys::apply).requireState();
        }
    }

    /**
     * Returns once the credentials reflect every change that was acknowledged before the call.
     *
     * @throws io.cyxcloud.s3.protocol.core.S3Exception ServiceUnavailable if the follower lags by
     *     10 s
     */
    public void awaitCurrent() throws InterruptedException {
        awaitFold.run();
        // The topic ends with transaction markers, so only a read finds its last event.
        AtomicLong wanted = new AtomicLong();
        try (LogReader reader = IdentityReplay.reader(kafka)) {
            List<TopicPartition> partitions = List.of(partition());
            reader.assign(partitions);
            long from = nextOffset;
            reader.seek(from < 0 ? reader.beginningOffsets(partitions) : Map.of(partition(), from));
            reader.catchUp(record -> wanted.set(record.offset() + 1));
        }
        long startNs = System.nanoTime();
        while (nextOffset < wanted.get()) {
            if (System.nanoTime() - startNs > LAG_MAX.toNanos()) {
                throw S3Error.SERVICE_UNAVAILABLE.failure("The access keys are still being read.");
            }
            Thread.sleep(LAG_POLL_INTERVAL);
        }
    }

    private static TopicPartition partition() {
        return new TopicPartition(Topics.IDENTITY_EVENTS.name(), 0);
    }

    public UserCredentials credentials() {
        return credentials;
    }

    @Override
    public void close() {
        renewal.interrupt(STOP_MAX);
        thread.stop(STOP_MAX);
        integrity.close();
    }

    /** Ends the current read. A reconciliation replaces the topic, so all of it is read again. */
    private void restart() {
        thread.wake();
    }

    private void follow() throws InterruptedException {
        do {
            try {
                IntegrityState log = integrity.state();
                if (!log.reconciling()) { // the topic is being replaced
                    read(log.generation());
                }
            } catch (RuntimeException e) {
                if (!thread.isStopping()) {
                    LOG.error("cannot read users; only the root key is accepted: {}", e, e);
                }
            } finally {
                // keys may be disabled while nothing is reading the topic
                credentials.setUsers(null);
            }
        } while (thread.pause(RETRY_INTERVAL));
    }

    private void read(long generation) throws InterruptedException {
        if (generation > 0) {
            // A recovery derives the last events again. Until then, a deleted key would be valid.
            Thread waiting = Thread.currentThread();
            thread.wakeWith(() -> {
                if (thread.isStopping()) {
                    waiting.interrupt();
                }
            });
            awaitFold.run();
        }
        try (LogReader reader = IdentityReplay.reader(kafka)) {
            thread.wakeWith(reader::stop);
            var replay = IdentityReplay.read(reader, AccessKeys::new, AccessKeys::apply);
            if (!reader.isStopped() && integrity.state().generation() == generation) {
                credentials.setUsers(replay.requireState());
                nextOffset = reader.position(partition());
                reader.followBatches(batch -> {
                    batch.forEach(replay::accept);
                    credentials.setUsers(replay.requireState());
                    batch.nextOffsets().forEach((_, next) -> nextOffset = next.offset());
                });
            }
        }
    }
}
