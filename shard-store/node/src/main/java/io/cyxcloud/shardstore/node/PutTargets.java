package io.cyxcloud.shardstore.node;

import io.cyxcloud.events.value.ShardId;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the overlapping puts of a shard on one disk until the last of them has ended. Thread-safe.
 *
 * @param <D> the type of a disk
 */
final class PutTargets<D> {
    /** One put's use of a disk. {@code release} is idempotent and never waits for a disk. */
    record Claim<D>(D disk, Runnable release) {}

    private static final class Target<D> {
        /** Changed only within the map's compute methods. */
        int putCount;

        volatile @Nullable D disk;

        synchronized D choose(Supplier<D> chooser) {
            D chosen = disk;
            if (chosen == null) {
                chosen = chooser.get();
                disk = chosen;
            }
            return chosen;
        }
    }

    private final ConcurrentHashMap<ShardId, Target<D>> targets = new ConcurrentHashMap<>();

    /**
     * Returns the disk of the shard's other puts, or else the chosen one.
     *
     * @param chooser may block or throw; no other put of the shard is in flight while it runs
     */
    Claim<D> claim(ShardId id, Supplier<D> chooser) {
        Target<D> target =
                targets.compute(
                        id,
                        (_, current) -> {
                            Target<D> shared = current == null ? new Target<>() : current;
                            shared.putCount++;
                            return shared;
                        });
        AtomicBoolean released = new AtomicBoolean();
        Runnable release =
                () -> {
                    if (!released.getAndSet(true)) {
                        targets.computeIfPresent(
                                id, (_, shared) -> --shared.putCount == 0 ? null : shared);
                    }
                };
        try {
            return new Claim<>(target.choose(chooser), release);
        } catch (RuntimeException e) {
            release.run();
            throw e;
        }
    }

    /** Returns the disk to which the shard is being written. */
    Optional<D> find(ShardId id) {
        Target<D> target = targets.get(id);
        return target == null ? Optional.empty() : Optional.ofNullable(target.disk);
    }
}
