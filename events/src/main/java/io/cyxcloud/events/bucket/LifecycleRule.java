package io.cyxcloud.events.bucket;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A lifecycle rule: when the objects and uploads that match a filter expire or change their storage
 * class.
 *
 * @param id rule id, unique within the bucket
 * @param enabled whether the rule is in effect
 * @param legacyPrefix whether the rule uses S3's legacy form, with a prefix instead of a filter
 * @param expiration when current versions expire; null for never
 * @param noncurrentDays days after which a noncurrent version expires; 0 for never
 * @param newerNoncurrent number of newest noncurrent versions to keep regardless of age
 * @param abortDays days after which an incomplete multipart upload is aborted; 0 for never
 * @param transitions transitions of current versions
 * @param noncurrentTransitions transitions of noncurrent versions
 */
public record LifecycleRule(
        String id,
        boolean enabled,
        LifecycleFilter filter,
        boolean legacyPrefix,
        @Nullable Expiration expiration,
        int noncurrentDays,
        int newerNoncurrent,
        int abortDays,
        List<LifecycleTransition> transitions,
        List<LifecycleTransition> noncurrentTransitions) {
    /** S3's limits. */
    public static final int ID_LENGTH_MAX = 255;

    public static final int NEWER_NONCURRENT_MAX = 100;

    /** Specifies when current versions expire. */
    public sealed interface Expiration {}

    /** Current versions expire a number of days after they were written. */
    public record AfterDays(int days) implements Expiration {}

    /** Current versions expire from a given date, which is a midnight UTC. */
    public record OnDate(long fromMs) implements Expiration {}

    /**
     * Objects never expire, but a delete marker is removed once it is the only version of its key.
     * The other two kinds of expiration also remove such markers.
     *
     * @param removed false if the rule explicitly keeps the markers
     */
    public record ExpiredDeleteMarkers(boolean removed) implements Expiration {}

    public LifecycleRule {
        transitions = List.copyOf(transitions);
        noncurrentTransitions = List.copyOf(noncurrentTransitions);
        if (noncurrentDays < 0 || newerNoncurrent < 0 || abortDays < 0) {
            throw new IllegalArgumentException(
                    "lifecycle rule days and counts must not be negative");
        }
    }
}
