package io.cyxcloud.placement.chunk.core;

import io.cyxcloud.events.chunk.ChunkEvent;
import io.cyxcloud.events.chunk.ChunkEvent.ChunkComplete;
import io.cyxcloud.events.chunk.ChunkEvent.ChunkDegraded;
import io.cyxcloud.events.chunk.ChunkEvent.ChunkLost;
import io.cyxcloud.events.chunk.ChunkEvent.QuorumSatisfied;
import io.cyxcloud.events.chunk.ChunkEvent.ShardsDraining;
import io.cyxcloud.events.chunk.ChunkHealth;
import io.cyxcloud.events.chunk.ChunkLayout;
import io.cyxcloud.events.chunk.ShardHolder;
import io.cyxcloud.events.value.ChunkId;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.events.value.RedundancyScheme;
import io.cyxcloud.placement.row.ChunkRow;
import io.cyxcloud.placement.row.ChunkShape;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The events to emit for a change to a chunk, and the resulting row.
 *
 * <p>The row records the last emitted health, so nothing is emitted twice. That value depends only
 * on the rest of the row and on the disks that are down, so every interleaving of the log produces
 * the same row. Nothing is emitted before a chunk reaches its write quorum, which may never happen,
 * unless the chunk is committed and overdue. Nothing is emitted after it is released. Missing and
 * draining shards are emitted again once a retired copy has been deleted.
 */
public record ChunkTransition(ChunkRow row, List<ChunkEvent> events) {
    public ChunkTransition {
        events = List.copyOf(events);
    }

    /** Computes the transition, assuming that no disk is draining. */
    public static ChunkTransition of(
            ChunkId chunk, ChunkRow before, ChunkRow after, Set<DiskId> down) {
        return of(chunk, before, after, UnavailableDisks.down(down));
    }

    /** Computes the transition from one row to the next. */
    public static ChunkTransition of(
            ChunkId chunk, ChunkRow before, ChunkRow after, UnavailableDisks unavailable) {
        boolean hasQuorum = ChunkHealthEvaluator.hasQuorum(after);
        if (after.released() || !(hasQuorum || after.overdue()) || after.shape() == null) {
            return new ChunkTransition(after, List.of());
        }
        List<ChunkEvent> events = new ArrayList<>();
        if (hasQuorum && !ChunkHealthEvaluator.hasQuorum(before)) {
            events.add(new QuorumSatisfied(chunk, after.storedMax()));
        }
        ChunkLayout layout = layout(after, after.shape());
        RedundancyScheme scheme = layout.scheme();
        ChunkHealth current = ChunkHealthEvaluator.health(after, unavailable);
        boolean complete = current.availableCount() == scheme.totalShards();
        boolean shardsInFlight = !complete && current.missing().isEmpty();
        ChunkHealth lastEmitted = after.emittedHealth();
        // Repair may now choose that disk again, and has no other way to find out.
        boolean isFreed = hasRetired(before) && !hasRetired(after);
        boolean isMissingAgain = isFreed && !current.missing().isEmpty();
        boolean isDrainingAgain = isFreed && !current.draining().isEmpty();
        boolean isNew = isMissingAgain || isDrainingAgain || !current.equals(lastEmitted);
        if (isNew && !(shardsInFlight && lastEmitted == null)) {
            boolean isHealthNew =
                    isMissingAgain
                            || lastEmitted == null
                            || !current.hasSameAvailability(lastEmitted);
            if (isHealthNew) {
                boolean lost =
                        !scheme.isDecodable(
                                ChunkHealthEvaluator.availableShards(after, unavailable));
                events.addAll(healthEvents(chunk, current, complete, lost, layout));
            }
            // The health event comes first, followed by the shards that must move.
            boolean isNewlyDraining = !isHealthNew || !current.draining().isEmpty();
            if (isNewlyDraining && !shardsInFlight) {
                events.add(
                        new ShardsDraining(
                                chunk, current.draining(), current.availableCount(), layout));
            }
        }
        @Nullable ChunkHealth emitted = shardsInFlight ? null : current;
        return new ChunkTransition(after.withEmittedHealth(emitted), events);
    }

    /** Returns events that state the health which was last emitted for a row. */
    public static List<ChunkEvent> restate(ChunkId chunk, ChunkRow row) {
        ChunkHealth health = row.emittedHealth();
        if (row.released()) {
            return List.of(new ChunkEvent.ChunkReleased(chunk));
        } else if (health == null || row.shape() == null) {
            return ChunkHealthEvaluator.hasQuorum(row)
                    ? List.of(new QuorumSatisfied(chunk, row.storedMax()))
                    : List.of();
        }
        ChunkLayout layout = layout(row, row.shape());
        BitSet available = ChunkHealthEvaluator.stored(row.holders());
        health.missing().forEach(available::clear);
        boolean lost = !layout.scheme().isDecodable(available);
        List<ChunkEvent> events =
                new ArrayList<>(
                        healthEvents(chunk, health, health.missing().isEmpty(), lost, layout));
        if (!health.draining().isEmpty()) {
            events.add(
                    new ShardsDraining(chunk, health.draining(), health.availableCount(), layout));
        }
        return List.copyOf(events);
    }

    private static boolean hasRetired(ChunkRow row) {
        return row.holders().stream().anyMatch(ShardHolder::retired);
    }

    private static List<ChunkEvent> healthEvents(
            ChunkId chunk,
            ChunkHealth current,
            boolean complete,
            boolean lost,
            ChunkLayout layout) {
        if (complete) {
            return List.of(new ChunkComplete(chunk));
        }
        ChunkDegraded degraded =
                new ChunkDegraded(chunk, current.missing(), current.availableCount(), layout);
        return lost
                ? List.of(degraded, new ChunkLost(chunk, current.availableCount()))
                : List.of(degraded);
    }

    private static ChunkLayout layout(ChunkRow row, ChunkShape shape) {
        return new ChunkLayout(
                shape.storageClass(),
                shape.scheme(),
                shape.shardSizeBytes(),
                row.holders(),
                shape.datacenters());
    }
}
