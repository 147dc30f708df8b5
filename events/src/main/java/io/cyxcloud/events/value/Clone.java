package io.cyxcloud.events.value;

/**
 * A snapshot or a fork: a bucket id that shows the objects of another bucket at one moment.
 *
 * @param id the id under which it is read
 * @param source the bucket that it was made from
 * @param name the name of the snapshot, or the bucket name of the fork
 * @param sequence orders the cuts of the source in one partition
 * @param createdMs log time of the cut, Unix ms
 * @param state the state in this partition
 * @param lockedUntilMs log time until which it cannot be dropped, Unix ms; 0 for no lock
 */
public record Clone(
        BucketId id,
        BucketId source,
        String name,
        long sequence,
        long createdMs,
        CloneState state,
        long lockedUntilMs) {
    public Clone withState(CloneState next) {
        return new Clone(id, source, name, sequence, createdMs, next, lockedUntilMs);
    }

    public Clone withLock(long untilMs) {
        return new Clone(id, source, name, sequence, createdMs, state, untilMs);
    }
}
