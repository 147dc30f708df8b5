package io.cyxcloud.events.value;

import org.jspecify.annotations.Nullable;

/**
 * The administrative state that an operator set for a disk, independent of its observed health.
 *
 * @param epoch first cluster map epoch with this state
 * @param atMs when the state was set, by the membership clock, Unix ms
 * @param untilMs when the state expires, Unix ms; 0 for never
 * @param successor disk that receives the shards; null to let placement choose
 */
public record AdminState(
        AdminStateKind kind, long epoch, long atMs, long untilMs, @Nullable DiskId successor) {
    public AdminState {
        if ((kind == AdminStateKind.MAINTENANCE) != (untilMs > 0)) {
            throw new IllegalArgumentException(
                    "invalid end time " + untilMs + " for admin state " + kind);
        }
    }

    /** Creates a state without a successor. */
    public AdminState(AdminStateKind kind, long epoch, long atMs, long untilMs) {
        this(kind, epoch, atMs, untilMs, null);
    }
}
