package io.cyxcloud.admin.history;

import io.cyxcloud.admin.api.AdminException;
import io.cyxcloud.admin.api.Caller;
import io.cyxcloud.placement.api.Metadata;
import io.cyxcloud.placement.api.row.BucketRow;
import io.cyxcloud.placement.clone.Clones;
import io.cyxcloud.placement.restore.Point;
import io.cyxcloud.s3.policy.core.PolicyRequest;
import java.time.DateTimeException;
import java.time.Instant;

/** Resolves the points that requests name. Blocking and thread-safe. */
public final class Points {
    /** The action that a caller needs to list snapshots, or to name one as a point. */
    public static final String LIST_SNAPSHOTS = "admin:ListSnapshots";

    private Points() {}

    /** Returns whether a point is a time in Unix ms. No snapshot can have such a name. */
    public static boolean isUnixMs(String text) {
        return text.matches("[0-9]{13}");
    }

    /** Returns a past time or a snapshot, or throws {@link AdminException}. */
    static Point resolve(Metadata metadata, Caller caller, BucketRow bucket, String text) {
        if (isUnixMs(text) || text.contains(":")) {
            return Point.at(pastMs(text));
        }
        caller.require(LIST_SNAPSHOTS, PolicyRequest.arn(bucket.name()));
        return new Clones(metadata)
                .findSnapshot(bucket.bucket(), text)
                .map(snapshot -> Point.of(snapshot.id()))
                .orElseThrow(() -> unknown(text));
    }

    private static long pastMs(String text) {
        try {
            long timeMs =
                    isUnixMs(text) ? Long.parseLong(text) : Instant.parse(text).toEpochMilli();
            if (timeMs > System.currentTimeMillis()) {
                throw AdminException.invalid(Instant.ofEpochMilli(timeMs) + " is in the future");
            }
            return timeMs;
        } catch (DateTimeException | ArithmeticException e) {
            throw unknown(text);
        }
    }

    private static AdminException unknown(String text) {
        return AdminException.invalid(
                "'%s' is neither a snapshot of the bucket nor a time such as 2026-11-23T10:15:30Z"
                        .formatted(text));
    }
}
