package io.cyxcloud.repair.agent;

import io.cyxcloud.events.chunk.ChunkLocation;
import io.cyxcloud.events.chunk.ShardEvent;
import io.cyxcloud.events.chunk.ShardEvent.ShardStored;
import io.cyxcloud.events.chunk.ShardLocation;
import io.cyxcloud.events.repair.RepairCommand.RepairScheduled;
import io.cyxcloud.events.repair.RepairEvent;
import io.cyxcloud.events.repair.RepairEvent.RepairCancelled;
import io.cyxcloud.events.repair.RepairEvent.RepairFailed;
import io.cyxcloud.events.repair.RepairEvent.ShardRelocated;
import io.cyxcloud.events.repair.ShardTarget;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.ChunkId;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.events.value.DiskInfo;
import io.cyxcloud.events.value.ShardId;
import io.cyxcloud.ingest.api.ChunkDirectory;
import io.cyxcloud.ingest.api.ShardRebuilder;
import io.cyxcloud.ingest.api.ShardRebuilder.Outcome;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Executes repair commands and publishes their outcomes. Blocking and thread-safe.
 *
 * <p>Execution is idempotent: a repeated command finds the shards no longer missing, or already
 * intact on the target. A command whose lease has expired still runs if its shards are missing,
 * because the lease was set by another machine's clock. At worst a shard then has two copies.
 */
public final class RepairExecutor {
    private static final Logger LOG = LoggerFactory.getLogger(RepairExecutor.class);

    /** Receives outcomes. Each future completes when the event is in the log. */
    public interface OutcomeLog {
        CompletableFuture<?> append(RepairEvent event);

        CompletableFuture<?> append(ShardEvent event);
    }

    private final ChunkDirectory directory;
    private final ShardRebuilder rebuilder;
    private final OutcomeLog outcomes;
    private final RepairListener listener;

    /**
     * Creates an executor.
     *
     * @param listener notified of each command, on the thread that executes it
     */
    public RepairExecutor(
            ChunkDirectory directory,
            ShardRebuilder rebuilder,
            OutcomeLog outcomes,
            RepairListener listener) {
        this.directory = directory;
        this.rebuilder = rebuilder;
        this.outcomes = outcomes;
        this.listener = listener;
    }

    /**
     * Rebuilds the shards that are still missing and copies those that must still move, then waits
     * until each shard's outcome is in the log.
     *
     * @throws java.util.concurrent.CompletionException if an outcome cannot be appended
     */
    public void execute(RepairScheduled command) {
        long startNs = System.nanoTime();
        listener.onStarted(command);
        try {
            repairAndPublish(command);
        } finally {
            listener.onFinished(System.nanoTime() - startNs);
        }
    }

    private void repairAndPublish(RepairScheduled command) {
        List<RepairEvent> events;
        try {
            events = attempt(command);
        } catch (RuntimeException e) {
            events = failed(command, command.targets(), e); // the chunk lookup failed
        }
        LOG.info("repair ({}) of {}: {}", command.reason(), command.shard().chunk(), events);
        CompletableFuture.allOf(
                        events.stream().map(outcomes::append).toArray(CompletableFuture[]::new))
                .join();
    }

    private List<RepairEvent> attempt(RepairScheduled command) {
        ChunkId chunk = command.shard().chunk();
        Map<Integer, DiskInfo> requested = new TreeMap<>();
        List<RepairEvent> events = new ArrayList<>();
        @Nullable ChunkLocation location =
                directory.locate(chunk.stream(), chunk.index(), 1).stream()
                        .filter(found -> found.chunk().equals(chunk))
                        .findFirst()
                        .orElse(null);
        for (ShardTarget target : command.targets()) {
            if (location == null) {
                events.add(cancelled(command, target, "the chunk is no longer referenced"));
            } else if (!location.health().needsNewCopy(target.index())) {
                events.add(
                        cancelled(
                                command,
                                target,
                                "the shard no longer needs to be rebuilt or moved"));
            } else {
                directory
                        .disk(target.disk())
                        .ifPresentOrElse(
                                disk -> requested.put(target.index(), disk),
                                () ->
                                        events.add(
                                                failed(
                                                        command,
                                                        target,
                                                        "the target disk is not in the cluster"
                                                                + " map")));
            }
        }
        if (location != null && !requested.isEmpty()) {
            events.addAll(rebuild(command, location, requested));
        }
        return events;
    }

    private List<RepairEvent> rebuild(
            RepairScheduled command, ChunkLocation location, Map<Integer, DiskInfo> requested) {
        Map<Integer, Outcome> done;
        try {
            done = rebuilder.rebuild(location, requested);
        } catch (IOException | RuntimeException e) {
            return failed(
                    command,
                    command.targets().stream()
                            .filter(target -> requested.containsKey(target.index()))
                            .toList(),
                    e);
        }
        List<RepairEvent> events = new ArrayList<>();
        for (ShardTarget target : command.targets()) {
            Outcome outcome = done.get(target.index());
            if (outcome != null) {
                events.add(attempt(command, location, target, outcome));
            }
        }
        return events;
    }

    private RepairEvent attempt(
            RepairScheduled command, ChunkLocation location, ShardTarget target, Outcome outcome) {
        return switch (outcome) {
            case Outcome.Failed(String reason) -> failed(command, target, reason);
            case Outcome.HashMismatch(String reason) -> {
                // Cancel instead of failing the disk: another target would store the shard with no
                // recorded hash to check it against.
                LOG.error("not storing {} of {}: {}", target, location.chunk(), reason);
                yield cancelled(command, target, reason);
            }
            case Outcome.Rebuilt rebuilt -> relocated(location, target, rebuilt.sources());
            case Outcome.Intact(int sizeBytes, Bytes blake3) -> {
                // The loss report was wrong, raced with an in-flight push, or the disk's
                // acknowledgement never reached the log. The disk will not acknowledge again, so
                // publish the acknowledgement here.
                outcomes.append(
                                new ShardStored(
                                        new ShardId(location.chunk(), target.index()),
                                        target.disk(),
                                        sizeBytes,
                                        blake3,
                                        System.currentTimeMillis()))
                        .join();
                yield relocated(location, target, List.of());
            }
        };
    }

    private static ShardRelocated relocated(
            ChunkLocation location, ShardTarget target, List<Integer> sources) {
        DiskId from =
                location.shards().stream()
                        .filter(shard -> shard.index() == target.index())
                        .map(ShardLocation::disk)
                        .findFirst()
                        .orElse(target.disk());
        return new ShardRelocated(
                new ShardId(location.chunk(), target.index()),
                from,
                target.disk(),
                System.currentTimeMillis(),
                sources);
    }

    private static List<RepairEvent> failed(
            RepairScheduled command, List<ShardTarget> targets, Exception e) {
        String reason = e.getMessage() == null ? e.toString() : e.getMessage();
        return targets.stream()
                .<RepairEvent>map(target -> failed(command, target, reason))
                .toList();
    }

    private static RepairFailed failed(RepairScheduled command, ShardTarget target, String reason) {
        return new RepairFailed(
                new ShardId(command.shard().chunk(), target.index()),
                target.disk(),
                command.attempt(),
                reason,
                System.currentTimeMillis());
    }

    private static RepairCancelled cancelled(
            RepairScheduled command, ShardTarget target, String reason) {
        return new RepairCancelled(
                new ShardId(command.shard().chunk(), target.index()),
                target.disk(),
                command.attempt(),
                reason,
                System.currentTimeMillis());
    }
}
