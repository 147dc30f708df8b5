package io.cyxcloud.cli.nodes;

import io.cyxcloud.events.log.EventTail;
import io.cyxcloud.events.log.KafkaAccess;
import io.cyxcloud.events.node.MembershipCommand;
import io.cyxcloud.events.node.MembershipCommand.ReportDrainProgress;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.events.value.AdminStateKind;
import io.cyxcloud.events.value.NodeId;
import io.cyxcloud.events.value.NodeInfo;
import io.cyxcloud.placement.client.ClusterView;
import java.time.Duration;
import java.util.function.BiConsumer;

/** Follows the progress of a drain in the event log. Blocking; not thread-safe. */
final class DrainWatch implements AutoCloseable {
    /** The state of the drain when the watch ended. */
    enum Result {
        OFFLINE,
        CANCELLED,
        /** The drain is still running. */
        IN_PROGRESS
    }

    private static final Duration POLL_INTERVAL = Duration.ofMillis(500);

    private final NodeId node;
    private final ClusterView view;
    private final EventTail<MembershipCommand> counts;
    private final DrainProgress progress;

    /**
     * Starts following the drain of a node.
     *
     * @param partitionCount number of chunk partitions
     */
    DrainWatch(KafkaAccess kafka, NodeId node, int partitionCount) {
        this.node = node;
        this.view = new ClusterView(kafka);
        this.counts = new EventTail<>(kafka, Topics.MEMBERSHIP_COMMANDS, EventTail.From.NOW);
        this.progress = new DrainProgress(partitionCount);
    }

    /**
     * Blocks until the node is offline, the drain is cancelled, or the timeout expires.
     *
     * @param once whether to return as soon as every partition has reported a count
     * @param listener called with the progress and the node whenever the progress changes
     */
    Result follow(boolean once, Duration timeout, BiConsumer<DrainProgress, NodeInfo> listener)
            throws InterruptedException {
        long endNs = System.nanoTime() + timeout.toNanos();
        String lastLine = "";
        while (System.nanoTime() < endNs) {
            counts.drain((_, _, command) -> {
                if (command instanceof ReportDrainProgress count && count.node().equals(node)) {
                    progress.update(count, System.currentTimeMillis());
                }
            });
            NodeInfo now = view.map().node(node).orElse(null);
            if (now != null && now.hasAdminState(AdminStateKind.REMOVED)) {
                return Result.OFFLINE; // The node was replaced and sends no heartbeats.
            }
            if (now == null || !(now.isDraining() || now.hasAdminState(AdminStateKind.OFFLINE))) {
                return Result.CANCELLED;
            }
            if (now.hasAdminState(AdminStateKind.OFFLINE)) {
                return Result.OFFLINE;
            }
            String line = progress.line();
            if (!line.equals(lastLine)) {
                lastLine = line;
                listener.accept(progress, now);
            }
            if (once && progress.hasAllCounts()) {
                return Result.IN_PROGRESS;
            }
            Thread.sleep(POLL_INTERVAL);
        }
        return Result.IN_PROGRESS;
    }

    @Override
    public void close() {
        counts.closeIdle();
        view.close();
    }
}
