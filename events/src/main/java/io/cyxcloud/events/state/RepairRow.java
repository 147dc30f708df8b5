package io.cyxcloud.events.state;

import io.cyxcloud.events.chunk.ChunkSurvey;
import io.cyxcloud.events.repair.RepairCommand.RepairScheduled;
import io.cyxcloud.events.value.NodeId;
import java.util.BitSet;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The repair state of a chunk that is degraded or has draining shards. Times are Unix ms.
 * @param missing indexes of the missing shards, from the latest ChunkDegraded
 * @param leftCount number of available shards
 * @param sinceMs time at which shards were first reported missing, Unix ms
 * @param dueMs time of the next evaluation, Unix ms; 0 to wait for the next event
 * @param attempts repair commands sent since a shard last came back
 * @param underWay the repair command in flight; null if none
 * @param answered shard indexes of that command whose outcome is known
 * @param failed target nodes that did not receive their shard in recent attempts
 * @param notBeforeMs end of the backoff after a failed attempt, Unix ms
 * @param leaving indexes of the shards to copy off draining nodes
 */
public record RepairRow(
        List<Integer> missing,
        int leftCount,
        ChunkSurvey survey,
        long sinceMs,
        long dueMs,
        int attempts,
        @Nullable RepairScheduled underWay,
        List<Integer> answered,
        List<NodeId> failed,
        long notBeforeMs,
        List<Integer> leaving) {
    /**
 * Time within which a node's acknowledgement almost always reaches the chunk's row.
 */
    static final long ACKNOWLEDGED_WITHIN_MS = 2_000;

    public RepairRow {
        missing = List.copyOf(missing);
        answered = List.copyOf(answered);
        failed = List.copyOf(failed);
        leaving = List.copyOf(leaving);
    }

    /**
 * Creates the row for a newly reported chunk, due immediately.
 */
    public static RepairRow of(
            List<Integer> missing, int leftCount, ChunkSurvey survey, long sinceMs, long nowMs) {
        return new RepairRow(
                missing, leftCount, survey, sinceMs, nowMs, 0, null, List.of(), List.of(), 0,
                List.of());
    }

    /**
 * Applies a chunk health event and makes the row due immediately. Clears the draining shards, which a separate event reports afterwards.
 * 
 * <p>If fewer shards are available than before, any backoff is shortened to the time that the last attempt's acknowledgements need to arrive. Until then, the nodes that received those shards still look free.
 * 
 * <p>The attempt count resets if a shard came back, or if another shard was lost while a command is in flight. {@code sinceMs} resets if all previously missing shards came back.
 * @param toldMs time of the event, Unix ms
 */
    public RepairRow withWord(
            List<Integer> nowMissing, int nowLeft, ChunkSurvey nowSurvey, long toldMs, long nowMs) {
        boolean isNews =
                !nowMissing.containsAll(missing) || (underWay != null && nowLeft < leftCount);
        return new RepairRow(
                nowMissing,
                nowLeft,
                nowSurvey,
                Collections.disjoint(missing, nowMissing) ? toldMs : sinceMs,
                nowMs,
                isNews ? 0 : attempts,
                underWay,
                answered,
                failed,
                nowLeft < leftCount
                        ? Math.min(notBeforeMs, nowMs + ACKNOWLEDGED_WITHIN_MS)
                        : notBeforeMs,
                List.of());
    }

    /**
 * Sets the shards to copy off draining nodes and makes the row due immediately. The attempt count resets if a previously draining shard is no longer listed.
 */
    public RepairRow withLeaving(
            List<Integer> nowLeaving, int nowLeft, ChunkSurvey nowSurvey, long nowMs) {
        return new RepairRow(
                missing,
                nowLeft,
                nowSurvey,
                sinceMs,
                nowMs,
                nowLeaving.containsAll(leaving) ? attempts : 0,
                underWay,
                answered,
                failed,
                notBeforeMs,
                nowLeaving);
    }

    /**
 * Returns the indexes of the shards that are stored on some node and not missing.
 */
    public BitSet left() {
        BitSet left = new BitSet();
        for (ShardHolder holder : survey.holders()) {
            if (holder.state() == ShardState.STORED) {
                left.set(holder.index());
            }
        }
        missing.forEach(left::clear);
        return left;
    }

    /**
 * Returns the missing shards that can be rebuilt. These are all of them if the chunk is decodable, and otherwise those that are the only loss in their local group.
 */
    public List<Integer> rebuildable() {
        BitSet left = left();
        return survey.scheme().isDecodable(left)
                ? missing
                : missing.stream()
                        .filter(index ->
                                survey.scheme()
                                        .family()
                                        .sources(index, new BitSet(), left)
                                        .isPresent())
                        .toList();
    }

    public RepairRow withDue(long ms) {
        return new RepairRow(
                missing,
                leftCount,
                survey,
                sinceMs,
                ms,
                attempts,
                underWay,
                answered,
                failed,
                notBeforeMs,
                leaving);
    }

    /**
 * Records that a command was sent. The row is due again when the command's lease ends.
 */
    public RepairRow withSent(RepairScheduled command) {
        return new RepairRow(
                missing,
                leftCount,
                survey,
                sinceMs,
                command.leaseEndMs(),
                attempts + 1,
                command,
                List.of(),
                failed,
                notBeforeMs,
                leaving);
    }

    /**
 * Records the shards of the in-flight command whose outcome is known.
 */
    public RepairRow withAnswered(List<Integer> indexes, List<NodeId> nowFailed) {
        return new RepairRow(
                missing,
                leftCount,
                survey,
                sinceMs,
                dueMs,
                attempts,
                underWay,
                indexes,
                nowFailed,
                notBeforeMs,
                leaving);
    }

    /**
 * Records that the in-flight command has ended.
 */
    public RepairRow withEnded(List<NodeId> nowFailed, long pausedUntilMs, long nextMs) {
        return new RepairRow(
                missing,
                leftCount,
                survey,
                sinceMs,
                nextMs,
                attempts,
                null,
                List.of(),
                nowFailed,
                pausedUntilMs,
                leaving);
    }
}
