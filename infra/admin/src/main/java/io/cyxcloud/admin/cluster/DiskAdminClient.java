package io.cyxcloud.admin.cluster;

import io.cyxcloud.events.disk.DiskEvent;
import io.cyxcloud.events.disk.DiskEvent.AdminCommandDecided;
import io.cyxcloud.events.disk.MembershipCommand.AdminCommand;
import io.cyxcloud.events.disk.MembershipCommand.ForCluster;
import io.cyxcloud.events.log.EventLog;
import io.cyxcloud.events.log.EventTail;
import io.cyxcloud.events.log.KafkaAccess;
import io.cyxcloud.events.topic.RecordKeys;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.runtime.error.OperatorException;
import java.time.Duration;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Appends admin commands to the membership log and waits for their responses. It never retries an
 * append, because the first attempt may already be in the log. Blocking; not thread-safe.
 */
final class DiskAdminClient implements AutoCloseable {
    /** Long enough for a failover of the membership partition. */
    private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(30);

    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

    private final EventLog log;
    private final EventTail<DiskEvent> responses;

    DiskAdminClient(KafkaAccess kafka) {
        this.responses = new EventTail<>(kafka, Topics.DISK_EVENTS, EventTail.From.NOW);
        this.log = new EventLog(kafka, "cyxcloud-disk", EventLog.Limits.LOW_LATENCY);
    }

    /**
     * Executes a command and returns the rejection reason, or an empty string on success.
     *
     * @throws OperatorException if the outcome is unknown
     */
    String execute(AdminCommand command) throws InterruptedException {
        long endNs = System.nanoTime() + RESPONSE_TIMEOUT.toNanos();
        AtomicReference<@Nullable String> rejection = new AtomicReference<>();
        try {
            log.append(
                            Topics.MEMBERSHIP_COMMANDS,
                            RecordKeys.ofText(command.disk().value()),
                            command)
                    .join();
        } catch (CompletionException e) {
            throw new OperatorException(
                    "cannot append the command to the log: " + e.getMessage(), e);
        }
        while (System.nanoTime() < endNs) {
            responses.drain((_, _, event) -> {
                if (event instanceof AdminCommandDecided response
                        && response.commandId().equals(command.commandId())) {
                    rejection.set(response.rejection());
                }
            });
            String found = rejection.get();
            if (found != null) {
                return found;
            }
            Thread.sleep(POLL_INTERVAL);
        }
        throw new OperatorException(
                "no response from membership within "
                        + RESPONSE_TIMEOUT.toSeconds()
                        + " s; run '"
                        + (command instanceof ForCluster
                                ? "cyxcloud rebalance"
                                : "cyxcloud machine " + command.disk())
                        + "' later to check whether the command was applied");
    }

    @Override
    public void close() {
        responses.closeIdle();
        log.close();
    }
}
