package io.cyxcloud.shardstore.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.events.value.ShardId;
import io.cyxcloud.shardstore.engine.index.IndexChanges;
import io.cyxcloud.shardstore.engine.index.IndexSource;
import io.cyxcloud.shardstore.engine.index.ShardIndex;
import io.cyxcloud.shardstore.engine.index.ShardIndex.DeadRecord;
import io.cyxcloud.shardstore.engine.log.IndexEntry;
import io.cyxcloud.shardstore.engine.log.LogPoint;
import io.cyxcloud.shardstore.protocol.ShardRange;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Consumer;

/**
 * An in-memory index. Like RocksDB without a write-ahead log, it keeps flushed state across a power
 * cut and loses a random suffix of the later changes.
 */
final class MemoryIndex implements ShardIndex, IndexSource {
    private static final class State {
        final Map<ShardId, IndexEntry> shards = new HashMap<>();
        final Map<ShardId, LogPoint> tombstones = new HashMap<>();
        final Set<DeadRecord> dead = new HashSet<>();
        final Set<ShardId> wipes = new HashSet<>();
        final Map<Long, Long> live = new HashMap<>();
        final Set<Long> obsolete = new HashSet<>();
        final Map<String, LogPoint> marks = new HashMap<>();

        List<LogPoint> reservations = List.of();

        long checksum() {
            return shards.keySet().stream().mapToLong(ShardId::checksum).sum();
        }

        State copy() {
            State copy = new State();
            copy.shards.putAll(shards);
            copy.tombstones.putAll(tombstones);
            copy.dead.addAll(dead);
            copy.wipes.addAll(wipes);
            copy.live.putAll(live);
            copy.obsolete.addAll(obsolete);
            copy.marks.putAll(marks);
            copy.reservations = reservations;
            return copy;
        }

        void apply(IndexChanges changes) {
            long expected = checksum() + changes.checksumChange;
            changes.shards.forEach((shard, entry) -> set(shards, shard, entry));
            assertThat(checksum()).isEqualTo(expected);
            changes.tombstones.forEach((shard, at) -> set(tombstones, shard, at));
            dead.addAll(changes.deadAdded);
            dead.removeAll(changes.deadRemoved);
            changes.pendingWipes.forEach((shard, isPending) -> {
                var _ = isPending ? wipes.add(shard) : wipes.remove(shard);
            });
            changes.liveBytes.forEach((segment, bytes) -> set(live, segment, bytes));
            changes.obsolete.forEach((segment, isObsolete) -> {
                if (isObsolete) {
                    obsolete.add(segment);
                } else {
                    obsolete.remove(segment);
                }
            });
            if (changes.checkpoint != null) {
                marks.put("checkpoint", changes.checkpoint);
                reservations = changes.reservations;
            }
        }

        private static <K, V> void set(Map<K, V> map, K key, Optional<V> value) {
            value.ifPresentOrElse(v -> map.put(key, v), () -> map.remove(key));
        }
    }

    /** Rejects writes, as RocksDB does after a flush has run out of space. */
    boolean outOfSpace;

    private final DiskFaultInjector faults;
    private State durable = new State();
    private State visible = new State();
    private final List<Consumer<State>> unflushed = new ArrayList<>();
    int scanCount;

    MemoryIndex(DiskFaultInjector faults) {
        this.faults = faults;
    }

    void powerOn(Random random) {
        int retained = random.nextInt(unflushed.size() + 1);
        unflushed.subList(0, retained).forEach(change -> change.accept(durable));
        unflushed.clear();
        visible = durable.copy();
    }

    void lose() {
        durable = new State();
        visible = new State();
        unflushed.clear();
    }

    private void change(Consumer<State> change) {
        step(() -> {
            change.accept(visible);
            unflushed.add(change);
        });
    }

    private void step(DiskFaultInjector.Step step) {
        try {
            faults.step(false, step);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public ShardIndex open() {
        return this;
    }

    @Override
    public ShardIndex create() {
        lose();
        return this;
    }

    @Override
    public Optional<IndexEntry> find(ShardId shard) {
        return Optional.ofNullable(visible.shards.get(shard));
    }

    @Override
    public Optional<LogPoint> tombstone(ShardId shard) {
        return Optional.ofNullable(visible.tombstones.get(shard));
    }

    @Override
    public boolean isWipePending(ShardId shard) {
        return visible.wipes.contains(shard);
    }

    @Override
    public List<ShardId> pendingWipes() {
        return visible.wipes.stream().sorted(ShardRange.ORDER).toList();
    }

    @Override
    public List<DeadRecord> deadRecords(ShardId shard) {
        List<DeadRecord> records = new ArrayList<>();
        for (DeadRecord dead : visible.dead) {
            // Comparing the chunk index first rejects most entries at a tenth of the cost.
            if (dead.shard().chunk().index() == shard.chunk().index()
                    && dead.shard().equals(shard)) {
                records.add(dead);
            }
        }
        return records;
    }

    @Override
    public void apply(IndexChanges changes) {
        if (outOfSpace) {
            throw new IndexException(new IOException("While appending: No space left on device"));
        }
        change(state -> state.apply(changes));
    }

    @Override
    public List<LogPoint> reservations() {
        return visible.reservations;
    }

    @Override
    public Optional<LogPoint> checkpoint() {
        return Optional.ofNullable(visible.marks.get("checkpoint"));
    }

    @Override
    public Map<Long, Long> liveBytes() {
        return Map.copyOf(visible.live);
    }

    @Override
    public Set<Long> obsoleteSegments() {
        return Set.copyOf(visible.obsolete);
    }

    @Override
    public LogPoint published() {
        return visible.marks.getOrDefault("published", LogPoint.START);
    }

    @Override
    public void markPublished(LogPoint upTo) {
        change(state -> state.marks.put("published", upTo));
    }

    @Override
    public LogPoint scrubbed() {
        return visible.marks.getOrDefault("scrubbed", LogPoint.START);
    }

    @Override
    public void markScrubbed(LogPoint upTo) {
        change(state -> state.marks.put("scrubbed", upTo));
    }

    @Override
    public void forEachAfter(Optional<ShardId> after, BiPredicate<ShardId, IndexEntry> visitor) {
        scanCount++;
        if (after.isPresent()) {
            throw new UnsupportedOperationException("only unordered full scans are supported");
        }
        for (var entry : List.copyOf(visible.shards.entrySet())) {
            var _ = visitor.test(entry.getKey(), entry.getValue());
        }
    }

    @Override
    public void startFlush() {}

    @Override
    public void flush() {
        step(() -> {
            durable = visible.copy();
            unflushed.clear();
        });
    }

    @Override
    public void close() {}

    @Override
    public synchronized long checksum() {
        return visible.checksum();
    }
}
