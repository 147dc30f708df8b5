package io.cyxcloud.placement.clone;

import io.cyxcloud.events.object.ObjectCommand.ChangeClone;
import io.cyxcloud.events.object.ObjectCommand.CreateClone;
import io.cyxcloud.events.object.ObjectCommand.ForClone;
import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.Clone;
import io.cyxcloud.events.value.CloneState;
import io.cyxcloud.events.value.CloneStep;
import io.cyxcloud.events.value.CommandId;
import io.cyxcloud.placement.api.Metadata;
import io.cyxcloud.placement.api.query.CloneStatus;
import io.cyxcloud.placement.api.query.MetadataQuery.FindCloneSpace;
import io.cyxcloud.placement.api.query.MetadataQuery.FindClones;
import io.cyxcloud.placement.api.query.MetadataResponse.CloneSpaceResponse;
import io.cyxcloud.placement.api.query.ObjectReply;
import io.cyxcloud.placement.api.query.ObjectReply.ObjectRejected;
import io.cyxcloud.placement.api.query.Rejection;
import io.cyxcloud.placement.api.query.StoredSize;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Manages snapshots and forks. The first object partition decides whether one exists, and {@link
 * CloneCollector} completes whatever a crash leaves in the others. Blocking and thread-safe.
 *
 * <p>Methods throw {@link CloneException} for a rejection.
 */
public record Clones(Metadata metadata) {
    static final List<Integer> FIRST = List.of(0);
    private static final int ATTEMPTS_MAX = 3;

    /**
     * Takes a snapshot, and returns its id. It appears with its lock, or not at all.
     *
     * @param lockedUntilMs the end of the lock, Unix ms; 0 for none
     */
    public BucketId snapshot(BucketId source, String name, long lockedUntilMs) {
        return create(source, source::newSnapshot, name, null, lockedUntilMs);
    }

    /**
     * Creates a fork of a bucket or of one of its snapshots. The caller must create a bucket with
     * the returned id.
     */
    public BucketId fork(BucketId source, @Nullable BucketId snapshot, String name) {
        return create(source, source::newFork, name, snapshot, 0);
    }

    private BucketId create(
            BucketId source,
            Function<UUID, BucketId> ids,
            String name,
            @Nullable BucketId snapshot,
            long lockedUntilMs) {
        for (int attempt = 1; ; attempt++) {
            BucketId id = ids.apply(UUID.randomUUID());
            try {
                executeFrom(
                        0,
                        new CreateClone(
                                new CommandId(UUID.randomUUID()), source, id, name, snapshot));
                stepFrom(0, source, id, CloneStep.RESUME, 0);
                if (lockedUntilMs != 0) {
                    // The collector aborts an abandoned attempt only if a partition has no lock.
                    stepFrom(1, source, id, CloneStep.LOCK, lockedUntilMs);
                }
                step(FIRST, source, id, CloneStep.CONFIRM, lockedUntilMs);
                return id;
            } catch (CloneException e) {
                drop(source, id, CloneStep.ABORT);
                if (e.reason() != Rejection.LEASE_EXPIRED || attempt == ATTEMPTS_MAX) {
                    throw e;
                }
            }
        }
    }

    /** Extends a snapshot's lock to a time in Unix ms. */
    public void lock(BucketId source, BucketId id, long untilMs) {
        step(FIRST, source, id, CloneStep.LOCK, untilMs);
        stepFrom(0, source, id, CloneStep.LOCK, untilMs);
    }

    /** Deletes a snapshot, or a fork that has no bucket. The collector releases its data. */
    public void drop(BucketId source, BucketId id) {
        drop(source, id, CloneStep.DROP);
    }

    void drop(BucketId source, BucketId id, CloneStep first) {
        step(FIRST, source, id, first, 0);
        stepFrom(0, source, id, CloneStep.ABORT, 0);
    }

    /** Returns whether the bucket of a fork exists. */
    public boolean hasBucket(Clone fork) {
        return metadata.bucket(fork.name())
                .filter(row -> row.bucket().equals(fork.id()))
                .isPresent();
    }

    /** Returns the names of a bucket's forks that have objects, but no bucket yet. */
    public List<String> unfinishedForks(BucketId source) {
        return in(0, source, null).stream()
                .map(CloneStatus::of)
                .filter(one -> !one.id().isSnapshot() && one.state() != CloneState.DROPPED)
                .filter(one ->
                        !hasBucket(one) && metadata.size(List.of(one.id())).objectCount() > 0)
                .map(Clone::name)
                .toList();
    }

    public Optional<Clone> findSnapshot(BucketId source, String name) {
        return ready(source, name).stream().filter(one -> one.id().isSnapshot()).findFirst();
    }

    /** Returns a bucket's snapshots and forks, oldest first. */
    public List<Clone> of(BucketId source) {
        return ready(source, null);
    }

    private List<Clone> ready(BucketId source, @Nullable String name) {
        return in(0, source, name).stream()
                .map(CloneStatus::of)
                .filter(one -> one.state() == CloneState.READY)
                .toList();
    }

    /** Returns the size of the current objects of each clone of a bucket. */
    public Map<BucketId, StoredSize> sizes(BucketId source) {
        return metadata.acrossPartitions(count ->
                IntStream.range(0, count)
                        .boxed()
                        .flatMap(partition -> in(partition, source, null).stream())
                        .collect(
                                Collectors.toMap(
                                        one -> one.of().id(),
                                        CloneStatus::size,
                                        StoredSize::plus)));
    }

    /**
     * Returns the bytes that only one clone has. It scans the keys that changed since the oldest.
     */
    public Map<BucketId, Long> exclusiveBytes(BucketId source) {
        return metadata.acrossPartitions(count -> exclusiveBytes(source, count));
    }

    private Map<BucketId, Long> exclusiveBytes(BucketId source, int partitionCount) {
        Map<BucketId, Long> sums = new HashMap<>();
        for (int partition = 0; partition < partitionCount; partition++) {
            Bytes cursor = Bytes.EMPTY;
            do {
                CloneSpaceResponse page =
                        metadata.cloneSpace(new FindCloneSpace(partition, source, cursor));
                page.spaces().forEach(one -> sums.merge(one.id(), one.sizeBytes(), Long::sum));
                cursor = page.next();
            } while (cursor.size() > 0);
        }
        return sums;
    }

    List<CloneStatus> in(int partition, BucketId source, @Nullable String name) {
        return metadata.clones(new FindClones(partition, source, name, Bytes.EMPTY)).clones();
    }

    void step(
            List<Integer> partitions, BucketId source, BucketId id, CloneStep step, long untilMs) {
        var command = new ChangeClone(new CommandId(UUID.randomUUID()), source, id, step, untilMs);
        requireAccepted(metadata.executeIn(partitions, command));
    }

    private void stepFrom(int first, BucketId source, BucketId id, CloneStep step, long untilMs) {
        executeFrom(
                first,
                new ChangeClone(new CommandId(UUID.randomUUID()), source, id, step, untilMs));
    }

    /** Executes a command in a partition and all higher ones. */
    private void executeFrom(int first, ForClone command) {
        requireAccepted(
                metadata.acrossPartitions(count ->
                        metadata.executeIn(
                                IntStream.range(first, count).boxed().toList(), command)));
    }

    private static void requireAccepted(List<ObjectReply> replies) {
        for (ObjectReply reply : replies) {
            if (reply instanceof ObjectRejected rejected) {
                throw new CloneException(rejected.reason(), rejected.detail());
            }
        }
    }
}
