package io.cyxcloud.placement.api.query;

import io.cyxcloud.events.object.ObjectBody;
import io.cyxcloud.events.object.ObjectCommand.RelocateData;
import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.events.value.CommandId;
import io.cyxcloud.events.value.RequestOrigin;
import io.cyxcloud.events.value.VersionName.ExactVersion;
import io.cyxcloud.placement.api.row.ObjectRow;
import org.jspecify.annotations.Nullable;

/**
 * A version whose bytes can be relocated.
 *
 * @param row the version, including inline bytes
 * @param removedMs log time at which the version was deleted or overwritten, Unix ms, if only the
 *     history needs it; 0 if it still exists
 * @param dueClass the storage class that a lifecycle rule moves the version to now; null for none,
 *     and in a scan for inline versions
 */
public record StoredVersion(
        BucketId bucket, String key, ObjectRow row, long removedMs, @Nullable String dueClass) {
    /** Creates a version that is not due for a transition. */
    public StoredVersion(BucketId bucket, String key, ObjectRow row, long removedMs) {
        this(bucket, key, row, removedMs, null);
    }

    /** Returns the command that moves the version's bytes from their current location. */
    public RelocateData relocateTo(CommandId command, ObjectBody body) {
        return new RelocateData(
                command,
                bucket,
                key,
                new ExactVersion(row.sequence(), row.id()),
                row.version().body().firstStream(),
                body,
                null,
                RequestOrigin.UNKNOWN);
    }
}
