package io.cyxcloud.s3.identity;

import io.cyxcloud.events.identity.IdentityEvent;
import io.cyxcloud.events.log.EventTail;
import io.cyxcloud.events.log.IntegrityView;
import io.cyxcloud.events.log.KafkaAccess;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.s3.auth.core.AccessKeys;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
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
    private static final Duration STOP_MAX = Duration.ofSeconds(5);

    private final KafkaAccess kafka;
    private final UserCredentials credentials;
    private final CountDownLatch closed = new CountDownLatch(1);
    private final Thread thread;
    private final IntegrityView integrity;
    private @Nullable EventTail<IdentityEvent> tail; // guarded by this

    /** Starts the follower thread. */
    public IdentityFollower(KafkaAccess kafka, UserCredentials credentials) {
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
        this.thread = Thread.ofPlatform().daemon().name("identity-events").start(this::follow);
    }

    public UserCredentials credentials() {
        return credentials;
    }

    @Override
    public void close() {
        closed.countDown();
        restart();
        integrity.close();
        try {
            thread.join(STOP_MAX);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Ends the current read. A reconciliation replaces the topic, so all of it is read again. */
    private synchronized void restart() {
        if (tail != null) {
            tail.close();
        }
    }

    private void follow() {
        while (!isClosed()) {
            try {
                if (!integrity.state().reconciling()) { // the topic is being replaced
                    read();
                }
            } catch (RuntimeException e) {
                if (!isClosed()) {
                    LOG.error("cannot read users; only the root key is accepted: {}", e, e);
                }
            } finally {
                // keys may be disabled while nothing is reading the topic
                credentials.setUsers(null);
            }
            pause();
        }
    }

    private void read() {
        EventTail<IdentityEvent> reading =
                EventTail.following(kafka, Topics.IDENTITY_EVENTS, EventTail.From.BEGINNING)
                        .requireComplete();
        try {
            synchronized (this) {
                tail = reading;
                if (isClosed()) {
                    return;
                }
            }
            if (!reading.topicExists()) {
                throw new IllegalStateException(
                        "there is no topic "
                                + Topics.IDENTITY_EVENTS.name()
                                + "; run 'cyxcloud topics create'");
            }
            AccessKeys users = new AccessKeys();
            reading.drain((_, _, event) -> users.apply(event));
            credentials.setUsers(users);
            reading.run((_, _, event) -> users.apply(event));
        } finally {
            synchronized (this) {
                tail = null;
            }
            reading.closeIdle();
        }
    }

    private boolean isClosed() {
        return closed.getCount() == 0;
    }

    private void pause() {
        try {
            var _ = closed.await(RETRY_INTERVAL.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            closed.countDown();
        }
    }
}
