package io.cyxcloud.placement.api.row;

import io.cyxcloud.events.value.CommandId;
import io.cyxcloud.events.value.ReplicationState;
import io.cyxcloud.events.value.VersionId;
import io.cyxcloud.events.value.VersionName;
import io.cyxcloud.events.value.VersionName.ExactVersion;
import io.cyxcloud.events.value.VersionName.NullVersion;
import org.jspecify.annotations.Nullable;

/** A version of a key: an object, or a delete marker. */
public sealed interface VersionRow permits ObjectRow, MarkerRow {
    VersionId id();

    /** Returns the sequence number, assigned in log order. A higher number is newer. */
    long sequence();

    /** Returns whether this is S3's null version. A key has at most one. */
    boolean nullVersion();

    /** Returns the modification time from the gateway's clock, Unix ms. */
    long modifiedMs();

    /** Returns the id of the command that wrote this row. */
    CommandId lastCommand();

    /** Returns null unless its bucket is replicated, or it is a replica. */
    @Nullable ReplicationState replication();

    VersionRow withReplication(ReplicationState value);

    /** Returns whether a multipart upload created this version. */
    default boolean wasUploadedInParts() {
        return this instanceof ObjectRow row && row.fromUpload() != null;
    }

    /** Returns the S3 version id. */
    default VersionName name() {
        VersionName original = ReplicationState.orNone(replication()).replicaOf();
        return original != null
                ? original
                : VersionName.of(sequence(), id(), nullVersion(), wasUploadedInParts());
    }

    /** Returns whether the name is this version's S3 version id or its position. */
    default boolean hasName(VersionName name) {
        if (name.equals(ReplicationState.orNone(replication()).replicaOf())) {
            return true;
        }
        return switch (name) {
            case NullVersion _ -> nullVersion();
            case ExactVersion exact ->
                    exact.id().equals(id())
                            && (exact.isOfUpload()
                                    ? wasUploadedInParts()
                                    : exact.sequence() == sequence());
        };
    }
}
