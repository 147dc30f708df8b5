package io.cyxcloud.server.machine;

import io.cyxcloud.events.disk.MembershipCommand;
import io.cyxcloud.events.log.EventLog;
import io.cyxcloud.events.thread.BackgroundThread;
import io.cyxcloud.events.topic.RecordKeys;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.events.value.CommandId;
import io.cyxcloud.machine.core.Retirement;
import io.cyxcloud.machine.disk.RosterStore;
import io.cyxcloud.placement.client.ClusterView;
import io.cyxcloud.runtime.context.CloseableStack;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Retires the nodes of retired disks and removed machines, so that repair starts at once. It
 * compares the roster with the cluster map after each change of either, so a command that is lost
 * is sent again. Every machine does this; the command is idempotent. Has a thread of its own.
 */
final class DiskRetirements implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(DiskRetirements.class);
    private static final Duration RETRY = Duration.ofSeconds(5);

    private final RosterStore roster;
    private final ClusterView cluster;
    private final EventLog log;
    private final Semaphore changes = new Semaphore(0);
    private final CloseableStack watch = new CloseableStack();
    private final BackgroundThread thread = new BackgroundThread("disk-retirements");

    DiskRetirements(RosterStore roster, ClusterView cluster, EventLog log) {
        this.roster = roster;
        this.cluster = cluster;
        this.log = log;
        roster.listen(_ -> changes.release());
        watch.add(cluster.watch(_ -> changes.release()));
        thread.startVirtual(this::run);
    }

    private void run() throws InterruptedException {
        while (!thread.isStopping()) {
            var _ = changes.drainPermits();
            List<Retirement> pending = Retirement.pending(roster.current(), cluster.map());
            pending.forEach(this::send);
            if (pending.isEmpty()) {
                changes.acquire();
            } else {
                var _ = changes.tryAcquire(RETRY.toMillis(), TimeUnit.MILLISECONDS);
            }
        }
    }

    private void send(Retirement retirement) {
        LOG.info("retiring disk {}", retirement.id());
        try {
            log.append(
                            Topics.MEMBERSHIP_COMMANDS,
                            RecordKeys.ofText(retirement.id().value()),
                            new MembershipCommand.RetireDisk(
                                    new CommandId(UUID.randomUUID()),
                                    retirement.id(),
                                    retirement.successor(),
                                    System.currentTimeMillis()))
                    .join();
        } catch (RuntimeException e) {
            LOG.warn("failed to retire disk {}, retrying: {}", retirement.id(), e.toString());
        }
    }

    @Override
    public void close() {
        thread.interrupt(Duration.ZERO);
        watch.close();
    }
}
