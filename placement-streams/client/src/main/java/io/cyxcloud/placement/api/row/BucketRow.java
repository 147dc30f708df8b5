package io.cyxcloud.placement.api.row;

import io.cyxcloud.events.bucket.BucketRules;
import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.events.value.CommandId;
import io.cyxcloud.events.value.SystemBucket;

/**
 * The stored state of an existing bucket.
 *
 * @param owner access key or account that owns the bucket
 * @param location S3 location constraint, as requested
 * @param lastCommand id of the command that wrote this row
 * @param rules versioning and object lock settings
 * @param announcedRevision latest rules revision that every object partition is known to have
 *     applied
 * @param accessChangedMs when a setting that controls access was last set or removed, Unix ms; 0 if
 *     never
 */
public record BucketRow(
        String name,
        BucketId bucket,
        String owner,
        String location,
        long createdMs,
        BucketState state,
        CommandId lastCommand,
        BucketRules rules,
        long announcedRevision,
        long accessChangedMs) {
    /** Stands for the {@link SystemBucket}, which has no stored row. */
    public static final BucketRow SYSTEM =
            new BucketRow(
                    SystemBucket.NAME,
                    SystemBucket.ID,
                    "",
                    "",
                    0,
                    new BucketState.BucketActive(),
                    new CommandId(SystemBucket.ID.value()));

    /** Creates a row with the default rules. */
    public BucketRow(
            String name,
            BucketId bucket,
            String owner,
            String location,
            long createdMs,
            BucketState state,
            CommandId lastCommand) {
        this(name, bucket, owner, location, createdMs, state, lastCommand, BucketRules.NONE, 0, 0);
    }

    /** Returns whether every object partition has applied the current rules. */
    public boolean isAnnounced() {
        return announcedRevision == rules.revision();
    }

    /** Returns this row with the id of one of its snapshots, or of its retained objects. */
    public BucketRow withBucket(BucketId value) {
        return new BucketRow(
                name,
                value,
                owner,
                location,
                createdMs,
                state,
                lastCommand,
                rules,
                announcedRevision,
                accessChangedMs);
    }
}
