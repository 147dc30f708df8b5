package io.cyxcloud.placement.object.core;

import io.cyxcloud.events.object.Annotation;
import io.cyxcloud.events.object.AttributePath;
import io.cyxcloud.events.object.ObjectBody;
import io.cyxcloud.events.object.ObjectBody.Streamed;
import io.cyxcloud.events.object.ObjectEvent;
import io.cyxcloud.events.object.ObjectEvent.ObjectCommitted;
import io.cyxcloud.events.object.ObjectIdentity;
import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.events.value.CommandId;
import io.cyxcloud.events.value.ReplicationState;
import io.cyxcloud.events.value.ReplicationStatus;
import io.cyxcloud.events.value.RequestOrigin;
import io.cyxcloud.events.value.StreamSlice;
import io.cyxcloud.events.value.UploadId;
import io.cyxcloud.events.value.VersionId;
import io.cyxcloud.events.value.VersionName;
import io.cyxcloud.placement.api.query.ObjectReply;
import io.cyxcloud.placement.api.query.ObjectReply.ObjectAccepted;
import io.cyxcloud.placement.api.row.AnnotationRow;
import io.cyxcloud.placement.api.row.ObjectRow;
import io.cyxcloud.placement.row.CloneBaseRow;
import io.cyxcloud.placement.runtime.core.Decision;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.UUID;

/**
 * Derives objects that share another object's data, as a copy does. Both are in one partition, so
 * the new reference precedes the release of the old one, and needs no lease.
 */
public final class SharedObjects {
    /** Each shared object is a new owner, so its references need no id of their own. */
    private static final long COPY_ID = 1;

    private SharedObjects() {}

    /** Returns an id that is unique for its arguments, and the same in every replay. */
    public static VersionId derivedId(UUID scope, VersionId original, long sequence) {
        return new VersionId(
                UUID.nameUUIDFromBytes(
                        (scope + " " + original + " " + sequence)
                                .getBytes(StandardCharsets.UTF_8)));
    }

    /** Returns an object with another id and position. Sequence 0 makes it the null version. */
    public static ObjectRow renamed(ObjectRow row, VersionId id, long sequence, long sinceMs) {
        return new ObjectRow(
                row.version()
                        .withIdentity(new ObjectIdentity(id, row.modifiedMs()))
                        .withBody(shared(row.version().body())),
                new CommandId(id.value()),
                row.fromUpload() == null ? null : new UploadId(id.value()),
                sequence,
                sequence == 0,
                sinceMs,
                null,
                null);
    }

    /** Returns an object of the source as a clone shows it. See {@link AttributePath#FORK}. */
    public static ObjectRow inClone(ObjectRow row, BucketId clone, CloneBaseRow base) {
        VersionId id = derivedId(clone.value(), row.id(), 0);
        return clone.isSnapshot()
                ? knownAs(renamed(row, id, 0, row.sinceMs()), row.name())
                : renamed(
                        row.withVersion(
                                AttributePath.FORK.carry(
                                        row.version(), new ObjectIdentity(id, base.sinceMs()))),
                        id,
                        0,
                        base.sinceMs());
    }

    /**
     * Returns an object that clients and policies know by another version id, as they do a replica.
     */
    public static ObjectRow knownAs(ObjectRow row, VersionName name) {
        return row.withReplication(ReplicationState.of(ReplicationStatus.EXCLUDED, name));
    }

    /** Commits a version with annotations that share the texts of another version's. */
    public static Decision<ObjectEvent, ObjectReply> annotated(
            ObjectReply reply, ObjectCommitted committed, List<AnnotationRow> originals) {
        VersionId id = committed.version().id();
        return AnnotationDecider.commit(
                reply, committed, originals.stream().map(one -> sharedWith(id, one)).toList());
    }

    private static AnnotationRow sharedWith(VersionId version, AnnotationRow original) {
        Annotation text =
                original.annotation().withId(derivedId(version.value(), original.id(), 0));
        return new AnnotationRow(
                version, text.withBody(shared(text.body())), original.encryption());
    }

    /** Returns the events that create a {@link #renamed} object. */
    public static List<ObjectEvent> commit(
            BucketId bucket, String key, ObjectRow row, List<AnnotationRow> annotations) {
        var committed =
                new ObjectCommitted(
                        row.lastCommand(),
                        bucket,
                        key,
                        row.version(),
                        row.fromUpload(),
                        row.sequence(),
                        row.nullVersion(),
                        RequestOrigin.CLONES);
        return annotated(new ObjectAccepted(), committed, annotations).events();
    }

    /** Returns a body whose streams are slices, which their chunk partitions track one by one. */
    public static ObjectBody shared(ObjectBody body) {
        return body instanceof Streamed streamed
                ? new Streamed(
                        streamed.streams().stream()
                                .map(one ->
                                        one.slice() != null
                                                ? one
                                                : one.withSlice(
                                                        new StreamSlice(
                                                                COPY_ID,
                                                                0,
                                                                0,
                                                                one.lengthBytes(),
                                                                false)))
                                .toList())
                : body;
    }
}
