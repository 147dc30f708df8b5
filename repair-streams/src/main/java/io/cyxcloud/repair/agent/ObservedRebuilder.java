package io.cyxcloud.repair.agent;

import io.cyxcloud.events.chunk.ChunkLocation;
import io.cyxcloud.events.value.DiskInfo;
import io.cyxcloud.ingest.api.ShardRebuilder;
import io.cyxcloud.repair.agent.RepairListener.Result;
import io.cyxcloud.repair.agent.RepairListener.Task;
import java.io.IOException;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A rebuilder that reports each rebuilt or copied shard to a listener. */
public record ObservedRebuilder(ShardRebuilder rebuilder, RepairListener listener)
        implements ShardRebuilder {
    @Override
    public Map<Integer, Outcome> rebuild(ChunkLocation location, Map<Integer, DiskInfo> targets)
            throws IOException {
        Map<Integer, Outcome> done = Map.of();
        try {
            done = rebuilder.rebuild(location, targets);
            return done;
        } finally {
            for (int index : targets.keySet()) {
                report(task(location, index), done.get(index));
            }
        }
    }

    private static Task task(ChunkLocation location, int index) {
        return location.health().missing().contains(index) ? Task.REPAIR : Task.MOVE;
    }

    private void report(Task task, @Nullable Outcome outcome) {
        switch (outcome) {
            case Outcome.Rebuilt rebuilt ->
                    listener.onShardResult(task, Result.DONE, rebuilt.sizeBytes());
            case Outcome.Intact _ -> listener.onShardResult(task, Result.INTACT, 0);
            case Outcome.Failed _, Outcome.HashMismatch _ ->
                    listener.onShardResult(task, Result.FAILED, 0);
            case null -> listener.onShardResult(task, Result.FAILED, 0);
        }
    }
}
