package io.cyxcloud.placement.object.core;

import io.cyxcloud.events.object.ObjectVersion;
import io.cyxcloud.events.object.WriteCondition;
import io.cyxcloud.events.object.WriteCondition.Always;
import io.cyxcloud.events.object.WriteCondition.IfAbsent;
import io.cyxcloud.events.object.WriteCondition.IfEtag;
import io.cyxcloud.events.value.EventHold;
import io.cyxcloud.events.value.Retention;
import io.cyxcloud.events.value.VersionName.NullVersion;
import io.cyxcloud.placement.api.query.ObjectReply.ObjectRejected;
import io.cyxcloud.placement.api.query.Rejection;
import io.cyxcloud.placement.api.row.ObjectRow;
import io.cyxcloud.placement.api.row.VersionRow;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Checks the preconditions of a write: the request's condition, retention and legal hold. */
public final class WritePreconditions {
    private WritePreconditions() {}

    /**
     * Returns the rejection if the row does not satisfy the condition. A delete marker counts as no
     * object.
     */
    static Optional<ObjectRejected> checkCondition(
            @Nullable VersionRow version, WriteCondition condition) {
        ObjectRow row = version instanceof ObjectRow object ? object : null;
        return switch (condition) {
            case WriteCondition.Imported imported when imported.replica() != null ->
                    Optional.empty();
            case WriteCondition.Imported(var after, String afterEtag, _, _) -> {
                boolean follows =
                        after == null
                                ? version == null
                                : version != null
                                        && version.hasName(after)
                                        && afterEtag.equals(
                                                row == null ? "" : row.version().etag());
                yield follows
                        ? Optional.empty()
                        : reject(
                                Rejection.PRECONDITION_FAILED,
                                "x-cyx-import-after: the key has another newest version");
            }
            case Always _ -> Optional.empty();
            case IfAbsent(String etag) ->
                    row == null || (etag != null && !etag.equals(row.version().etag()))
                            ? Optional.empty()
                            : reject(
                                    Rejection.PRECONDITION_FAILED,
                                    "If-None-Match: the object exists");
            case IfEtag(String etag) -> {
                if (row == null) {
                    yield reject(Rejection.NO_SUCH_KEY, "If-Match: the object does not exist");
                }
                yield etag.equals("*")
                                || etag.equals(row.version().etag())
                                || etag.equals(row.revisionTag())
                        ? Optional.empty()
                        : reject(
                                Rejection.PRECONDITION_FAILED,
                                "If-Match: the ETag is " + row.version().etag());
            }
        };
    }

    /** Returns the rejection if a legal hold or a retention period forbids deleting the version. */
    public static Optional<ObjectRejected> checkObjectLock(
            VersionRow row, long atMs, boolean bypassGovernance) {
        if (!(row instanceof ObjectRow object)) {
            return Optional.empty();
        }
        ObjectVersion version = object.version();
        if (version.attributes().legalHold()) {
            return reject(Rejection.OBJECT_LOCKED, "the version is under a legal hold");
        }
        Retention retention = version.attributes().retention();
        if (retention == null || !retention.isActiveAt(atMs)) {
            return Optional.empty();
        }
        String extent =
                retention.eventHold() == EventHold.ON
                        ? "with an event hold"
                        : "until " + retention.untilMs();
        return switch (retention.mode()) {
            case GOVERNANCE ->
                    bypassGovernance
                            ? Optional.empty()
                            : reject(Rejection.OBJECT_LOCKED, "governance retention " + extent);
            case COMPLIANCE -> reject(Rejection.OBJECT_LOCKED, "compliance retention " + extent);
        };
    }

    /** Returns the rejection if the write would replace a null version that is locked. */
    static Optional<ObjectRejected> checkNullVersionLock(ObjectState state, long atMs) {
        VersionRow replaced =
                ObjectDecider.writesNullVersion(state) ? state.find(new NullVersion()) : null;
        return replaced == null ? Optional.empty() : checkObjectLock(replaced, atMs, false);
    }

    static Optional<ObjectRejected> reject(Rejection reason, String detail) {
        return Optional.of(new ObjectRejected(reason, detail));
    }
}
