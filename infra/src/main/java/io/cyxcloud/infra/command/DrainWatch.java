package io.cyxcloud.infra.command;

import io.cyxcloud.events.log.EventTail;
import io.cyxcloud.events.log.KafkaAccess;
import io.cyxcloud.events.node.MembershipCommand;
import io.cyxcloud.events.node.MembershipCommand.NoteHoldings;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.events.value.NodeId;
import io.cyxcloud.events.value.NodeInfo;
import io.cyxcloud.events.value.OrderKind;
import io.cyxcloud.placement.client.ClusterView;
import java.time.Duration;
import java.util.function.BiConsumer;

/**
 * Follows the progress of a drain in the event log. Blocking; not thread-safe.
 */
final class DrainWatch implements AutoCloseable {
    /**
 * The state of the drain when the watch ended.
 */
    enum End {
        OFFLINE,
        CANCELLED,
        /**
 * The drain is still running.
 */
        TIME_UP
    }

    private static final Duration BETWEEN_LOOKS = Duration.ofMillis(500);

    private final NodeId node;
    private final ClusterView view;
    private final EventTail<MembershipCommand> counts;
    private final DrainProgress progress;

    /**
 * Starts following the drain of a node.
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
 * @param once whether to return as soon as every partition has reported a count
 * @param lines called with the progress and the node whenever the progress changes
 */
    End follow(boolean once, Duration atMost, BiConsumer<DrainProgress, NodeInfo> lines)
            throws InterruptedException {
        long endNs = System.nanoTime() + atMost.toNanos();
        String said = "";
        while (System.nanoTime() < endNs) {
            counts.drain((_, _, command) -> {
                if (command instanceof NoteHoldings count && count.node().equals(node)) {
                    progress.note(count, System.currentTimeMillis());
                }
            });
            NodeInfo now = view.map().node(node).orElse(null);
            if (now != null && now.isUnder(OrderKind.REMOVED)) {
                return End.OFFLINE; // The node was replaced and sends no heartbeats.
            }
            if (now == null || !(now.isLeaving() || now.isUnder(OrderKind.OFFLINE))) {
                return End.CANCELLED;
            }
            if (now.isUnder(OrderKind.OFFLINE)) {
                return End.OFFLINE;
            }
            String line = progress.line();
            if (!line.equals(said)) {
                said = line;
                lines.accept(progress, now);
            }
            if (once && progress.isKnown()) {
                return End.TIME_UP;
            }
            Thread.sleep(BETWEEN_LOOKS);
        }
        return End.TIME_UP;
    }

    @Override
    public void close() {
        counts.closeIdle();
        view.close();
    }
}
