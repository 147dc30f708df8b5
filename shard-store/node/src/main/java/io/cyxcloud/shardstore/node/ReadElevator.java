package io.cyxcloud.shardstore.node;

import io.cyxcloud.events.value.ShardId;
import io.cyxcloud.shardstore.engine.log.LogPoint;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.function.Function;

/**
 * Runs queued reads in log order, one sweep at a time. A sweep takes all reads that are waiting,
 * and later ones wait for the next, so none starves and the senders' order of urgency holds between
 * sweeps. The drives of a node share a sweep, and each sees its own reads in order. Thread-safe.
 */
final class ReadElevator {
    private record Arrival(ShardId shard, Runnable read) {}

    private record Stop(LogPoint position, Runnable read) {}

    private final Executor pool;
    private final Function<ShardId, LogPoint> positions;

    /** Has its own monitor, because event loops must not wait for index lookups. */
    private final List<Arrival> arrivals = new ArrayList<>();

    private final Queue<Stop> sweep = new PriorityQueue<>(Comparator.comparing(Stop::position));

    /**
     * Creates an elevator.
     *
     * @param pool gets one task per read, so its queue bounds the reads that wait
     * @param positions called on the pool's threads; may block
     */
    ReadElevator(Executor pool, Function<ShardId, LogPoint> positions) {
        this.pool = pool;
        this.positions = positions;
    }

    /** Queues a read of a shard, or throws the pool's rejection. Does not block. */
    void execute(ShardId shard, Runnable read) {
        synchronized (arrivals) {
            pool.execute(() -> next().run());
            arrivals.add(new Arrival(shard, read));
        }
    }

    private synchronized Runnable next() {
        if (sweep.isEmpty()) {
            for (Arrival arrival : takeArrivals()) {
                sweep.add(new Stop(position(arrival.shard()), arrival.read()));
            }
        }
        return sweep.remove().read();
    }

    private List<Arrival> takeArrivals() {
        synchronized (arrivals) {
            List<Arrival> taken = List.copyOf(arrivals);
            arrivals.clear();
            return taken;
        }
    }

    private LogPoint position(ShardId shard) {
        try {
            return positions.apply(shard);
        } catch (RuntimeException _) {
            return LogPoint.START; // The read repeats the lookup and reports the failure.
        }
    }
}
