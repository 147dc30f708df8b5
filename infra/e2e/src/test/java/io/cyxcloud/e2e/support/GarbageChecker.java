package io.cyxcloud.e2e.support;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.events.chunk.ShardEvent;
import io.cyxcloud.events.chunk.ShardEvent.ShardCorrupt;
import io.cyxcloud.events.chunk.ShardEvent.ShardDeleted;
import io.cyxcloud.events.chunk.ShardEvent.ShardMissing;
import io.cyxcloud.events.chunk.ShardEvent.ShardRetired;
import io.cyxcloud.events.chunk.ShardEvent.ShardStored;
import io.cyxcloud.events.log.EventTail;
import io.cyxcloud.events.log.KafkaAccess;
import io.cyxcloud.events.object.ObjectBody;
import io.cyxcloud.events.object.ObjectBody.Inline;
import io.cyxcloud.events.object.ObjectBody.Packed;
import io.cyxcloud.events.object.ObjectBody.Streamed;
import io.cyxcloud.events.object.ObjectEvent;
import io.cyxcloud.events.object.ObjectEvent.DataRelocated;
import io.cyxcloud.events.object.ObjectEvent.ObjectCommitted;
import io.cyxcloud.events.object.ObjectEvent.ObjectDeleted;
import io.cyxcloud.events.object.ObjectEvent.PartCommitted;
import io.cyxcloud.events.topic.Topic;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.events.value.ShardId;
import io.cyxcloud.events.value.StreamId;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Compares the shards that disks have acknowledged with the streams that objects reference, using
 * the log.
 */
public final class GarbageChecker {
    private final KafkaAccess log;
    private final Map<DiskId, Set<ShardId>> held = new HashMap<>();
    private final Map<String, Set<StreamId>> needed = new HashMap<>();
    private final Set<StreamId> committed = new HashSet<>();
    private final Set<StreamId> deleted = new HashSet<>();

    public GarbageChecker(KafkaAccess log) {
        this.log = log;
    }

    /** Returns whether the disks store only shards that an object references. */
    public boolean isCollected() {
        read();
        Set<StreamId> live = live();
        return held.values().stream()
                .flatMap(Set::stream)
                .allMatch(shard -> live.contains(shard.chunk().stream()));
    }

    /** Returns whether a disk stores a shard of a stream that was never committed. */
    public boolean holdsOrphan() {
        read();
        return held.values().stream()
                .flatMap(Set::stream)
                .anyMatch(shard -> !committed.contains(shard.chunk().stream()));
    }

    /** Returns the keys that existed at the last check. The events lag behind S3's responses. */
    public Set<String> keys() {
        return Set.copyOf(needed.keySet());
    }

    public void assertNothingLiveWasDeleted() {
        assertThat(deleted).isNotEmpty().doesNotContainAnyElementsOf(live());
    }

    /** Returns the shards that each disk stores. */
    public Map<DiskId, Set<ShardId>> shardsByDisk() {
        return held;
    }

    private Set<StreamId> live() {
        return needed.values().stream().flatMap(Set::stream).collect(Collectors.toSet());
    }

    private void read() {
        held.clear();
        needed.clear();
        deleted.clear();
        each(Topics.SHARD_EVENTS, this::accept);
        each(Topics.OBJECT_EVENTS, this::accept);
    }

    private void accept(ShardEvent event) {
        Set<ShardId> shards = held.computeIfAbsent(event.disk(), _ -> new HashSet<>());
        switch (event) {
            case ShardStored stored -> shards.add(stored.shard());
            case ShardDeleted deletion -> {
                shards.remove(deletion.shard());
                deleted.add(deletion.shard().chunk().stream());
            }
            case ShardMissing _, ShardCorrupt _, ShardRetired _ -> {}
        }
    }

    private void accept(ObjectEvent event) {
        if (event instanceof ObjectCommitted commit) {
            needed.put(commit.key(), streams(commit.version().body()));
            committed.addAll(streams(commit.version().body()));
        } else if (event instanceof DataRelocated moved) {
            committed.addAll(streams(moved.body()));
            if (!moved.removed()) {
                needed.put(moved.key(), streams(moved.body()));
            }
        } else if (event instanceof PartCommitted part) {
            part.part().streams().forEach(stream -> committed.add(stream.stream()));
        } else if (event instanceof ObjectDeleted deletion) {
            needed.remove(deletion.key());
        }
    }

    private static Set<StreamId> streams(ObjectBody body) {
        return switch (body) {
            case Inline _ -> Set.of();
            case Packed packed -> Set.of(packed.pack());
            case Streamed streamed ->
                    streamed.streams().stream().map(s -> s.stream()).collect(Collectors.toSet());
        };
    }

    private <T> void each(Topic<T> topic, Consumer<T> sink) {
        EventTail.readAll(log, topic, (_, _, event) -> sink.accept(event));
    }
}
