package io.cyxcloud.s3.identity;

import io.cyxcloud.events.identity.IdentityEvent;
import io.cyxcloud.events.log.EventTail;
import io.cyxcloud.events.log.IntegrityView;
import io.cyxcloud.events.log.KafkaAccess;
import io.cyxcloud.events.thread.BackgroundThread;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.s3.auth.core.AccessKeys;
import java.time.Duration;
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
    private final BackgroundThread thread = new BackgroundThread("identity-events");
    private final IntegrityView integrity;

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
        thread.start(this::follow);
    }

    public UserCredentials credentials() {
        return credentials;
    }

    @Override
    public void close() {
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
                if (!integrity.state().reconciling()) { // the topic is being replaced
                    read();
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

    private void read() {
        EventTail<IdentityEvent> reading =
                EventTail.following(kafka, Topics.IDENTITY_EVENTS, EventTail.From.BEGINNING)
                        .requireComplete();
        try {
            thread.wakeWith(reading::close);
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
            reading.closeIdle();
        }
    }
}
