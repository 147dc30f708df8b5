package io.cyxcloud.placement.object.core;

import io.cyxcloud.events.bucket.BucketVersioning;
import io.cyxcloud.events.bucket.DefaultRetention;
import io.cyxcloud.events.object.ObjectCommand;
import io.cyxcloud.events.object.ObjectCommand.AbortUpload;
import io.cyxcloud.events.object.ObjectCommand.AdvancePurge;
import io.cyxcloud.events.object.ObjectCommand.AnnounceWrite;
import io.cyxcloud.events.object.ObjectCommand.ApplyBucketRules;
import io.cyxcloud.events.object.ObjectCommand.CommitObject;
import io.cyxcloud.events.object.ObjectCommand.CommitPart;
import io.cyxcloud.events.object.ObjectCommand.CompleteUpload;
import io.cyxcloud.events.object.ObjectCommand.ConfirmTime;
import io.cyxcloud.events.object.ObjectCommand.ExpireUpload;
import io.cyxcloud.events.object.ObjectCommand.FenceBucket;
import io.cyxcloud.events.object.ObjectCommand.ForClone;
import io.cyxcloud.events.object.ObjectCommand.ForGrowth;
import io.cyxcloud.events.object.ObjectCommand.ForKey;
import io.cyxcloud.events.object.ObjectCommand.ForVersion;
import io.cyxcloud.events.object.ObjectCommand.IdleTick;
import io.cyxcloud.events.object.ObjectCommand.ProposeSettings;
import io.cyxcloud.events.object.ObjectCommand.PurgeObject;
import io.cyxcloud.events.object.ObjectCommand.ReleaseClaims;
import io.cyxcloud.events.object.ObjectCommand.RelocateData;
import io.cyxcloud.events.object.ObjectCommand.RestoreFromSnapshot;
import io.cyxcloud.events.object.ObjectCommand.StartUpload;
import io.cyxcloud.events.object.ObjectCommand.TrimHistory;
import io.cyxcloud.events.object.ObjectCommand.UnfenceBucket;
import io.cyxcloud.events.object.ObjectEvent;
import io.cyxcloud.events.object.ObjectEvent.BucketFenced;
import io.cyxcloud.events.object.ObjectEvent.BucketRulesApplied;
import io.cyxcloud.events.object.ObjectEvent.BucketUnfenced;
import io.cyxcloud.events.object.ObjectEvent.ObjectCommitted;
import io.cyxcloud.events.object.ObjectVersion;
import io.cyxcloud.events.object.WriteCondition;
import io.cyxcloud.events.value.UploadId;
import io.cyxcloud.events.value.VersionName;
import io.cyxcloud.placement.api.query.ObjectReply;
import io.cyxcloud.placement.api.query.ObjectReply.ObjectAccepted;
import io.cyxcloud.placement.api.query.ObjectReply.ObjectRejected;
import io.cyxcloud.placement.api.query.ObjectReply.ObjectWritten;
import io.cyxcloud.placement.api.query.ObjectReply.PartitionFenced;
import io.cyxcloud.placement.api.query.Rejection;
import io.cyxcloud.placement.api.row.AnnotationRow;
import io.cyxcloud.placement.api.row.MarkerRow;
import io.cyxcloud.placement.api.row.ObjectRow;
import io.cyxcloud.placement.api.row.VersionRow;
import io.cyxcloud.placement.lifecycle.core.Expirations;
import io.cyxcloud.placement.runtime.core.Decision;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Decides object commands. A fenced bucket rejects every command for its keys, including deletions,
 * because that is the only way for a writer with a stale bucket id to learn that the bucket is
 * gone. Only relocations and purges pass, because a deleted bucket keeps its history.
 *
 * <p>A retry of the command that wrote a key's current version (an object or a delete marker) gets
 * its reply from that row. All other commands are naturally idempotent.
 */
public final class ObjectDecider {
    /** S3's maximum key length in UTF-8 bytes. */
    public static final int KEY_BYTES_MAX = 1_024;

    private ObjectDecider() {}

    /**
     * Returns the events and the reply for a command.
     *
     * @param logMs log time, Unix ms; it prevents a sender's fast clock from ending a retention
     *     period early
     */
    public static Decision<ObjectEvent, ObjectReply> decide(
            ObjectState state, ObjectCommand command, long logMs) {
        return switch (command) {
            case FenceBucket seal ->
                    Decision.of(
                            new PartitionFenced(state.bucketEmpty(), 0),
                            new BucketFenced(seal.bucket(), seal.deletion(), state.bucketEmpty()));
            case UnfenceBucket unseal ->
                    state.fence() != null && state.fence().deletion().equals(unseal.deletion())
                            ? Decision.of(
                                    new ObjectAccepted(),
                                    new BucketUnfenced(unseal.bucket(), unseal.deletion()))
                            : Decision.reply(new ObjectAccepted());
            case ApplyBucketRules apply ->
                    apply.rules().revision() > state.rules().revision()
                            ? Decision.of(
                                    new ObjectAccepted(),
                                    new BucketRulesApplied(
                                            apply.bucket(),
                                            apply.rules(),
                                            apply.lifecycle(),
                                            apply.notifications()))
                            : Decision.reply(new ObjectAccepted());
            case IdleTick _,
                    TrimHistory _,
                    AdvancePurge _,
                    ConfirmTime _,
                    ForGrowth _,
                    ProposeSettings _,
                    ReleaseClaims _ ->
                    Decision.reply(new ObjectAccepted());
            case ForClone _ ->
                    throw new IllegalArgumentException("CloneDecider decides " + command);
            case ForKey forKey ->
                    ReplicationDecider.guardPurged(
                            state,
                            forKey,
                            ReplicationDecider.placeReplica(
                                    state, forKey, decideForKey(state, forKey, logMs)));
        };
    }

    private static Decision<ObjectEvent, ObjectReply> decideForKey(
            ObjectState state, ForKey command, long logMs) {
        int keyBytes = command.key().getBytes(StandardCharsets.UTF_8).length;
        if (keyBytes == 0 || keyBytes > KEY_BYTES_MAX) {
            return rejected(
                    Rejection.INVALID_ARGUMENT,
                    "a key of " + keyBytes + " bytes: expected 1 to " + KEY_BYTES_MAX);
        }
        VersionRow newest = state.newest();
        if (newest != null && newest.lastCommand().equals(command.commandId())) {
            return Decision.reply(replyToRetry(state, newest));
        }
        if (state.fence() != null
                && !(command instanceof RelocateData || command instanceof PurgeObject)) {
            return rejected(
                    Rejection.BUCKET_FENCED,
                    "the bucket is fenced by deletion " + state.fence().deletion());
        }
        return switch (command) {
            case CommitObject commit -> commit(state, commit, logMs);
            case AnnounceWrite _ -> Decision.reply(new ObjectAccepted());
            // It has become a CommitObject if the snapshot has the key.
            case RestoreFromSnapshot _ ->
                    rejected(Rejection.NO_SUCH_VERSION, "the snapshot no longer has the key");
            case StartUpload start -> UploadDecider.start(state, start);
            case CommitPart part -> UploadDecider.commitPart(state, part);
            case CompleteUpload complete -> UploadDecider.complete(state, complete, logMs);
            case AbortUpload abort -> UploadDecider.abort(state, abort);
            case ExpireUpload expire -> ExpiryDecider.abort(state, expire, logMs);
            case ForVersion forVersion -> VersionDecider.decide(state, forVersion, logMs);
        };
    }

    /** Returns the reply to a retry of the command that wrote this version. */
    private static ObjectReply replyToRetry(ObjectState state, VersionRow newest) {
        return switch (newest) {
            case ObjectRow row -> ObjectWritten.of(row.version(), state.nameOf(row));
            case MarkerRow marker -> new ObjectAccepted(marker.name(), true);
        };
    }

    private static Decision<ObjectEvent, ObjectReply> commit(
            ObjectState state, CommitObject commit, long logMs) {
        ObjectVersion version = commit.version();
        long purgedMs = state.history().purgedMs();
        if (commit.restoredFromMs() > 0 && commit.restoredFromMs() <= purgedMs) {
            return rejected(
                    Rejection.NO_SUCH_VERSION,
                    "a version of the key was purged at %s, so earlier versions cannot be restored"
                            .formatted(Instant.ofEpochMilli(purgedMs)));
        }
        Optional<ObjectRejected> rejection =
                WritePreconditions.checkCondition(state.newest(), commit.condition())
                        .or(() ->
                                WritePreconditions.checkNullVersionLock(
                                        state, Math.min(version.modifiedMs(), logMs)));
        if (rejection.isPresent()) {
            return Decision.reply(rejection.get());
        }
        boolean requestsLock = version.attributes().hasLock();
        if (requestsLock && !state.rules().objectLock()) {
            return rejected(Rejection.LOCK_NOT_ENABLED, "the bucket does not have object lock");
        }
        ObjectCommitted committed =
                committed(state, commit, asStored(state, version, commit.condition()), null);
        return AnnotationDecider.commit(
                written(state, committed),
                committed,
                commit.annotations().stream()
                        .map(one ->
                                new AnnotationRow(
                                        version.id(), one, version.attributes().encryption()))
                        .toList());
    }

    /** Returns whether a new version of this key would be the null version. */
    static boolean writesNullVersion(ObjectState state) {
        return state.rules().versioning() != BucketVersioning.ENABLED;
    }

    /** Applies the bucket's default retention to a new version, or the ETag to an imported one. */
    static ObjectVersion asStored(
            ObjectState state, ObjectVersion version, WriteCondition condition) {
        if (condition instanceof WriteCondition.Imported(_, _, String etag, var replica)) {
            ObjectVersion imported =
                    etag == null ? version : version.withContent(version.content().withEtag(etag));
            return replica == null ? imported : withDefaultRetention(state, imported);
        }
        return withDefaultRetention(state, version);
    }

    private static ObjectVersion withDefaultRetention(ObjectState state, ObjectVersion version) {
        DefaultRetention byDefault = state.rules().defaultRetention();
        return byDefault == null || version.attributes().retention() != null
                ? version
                : version.withAttributes(
                        old -> old.withRetention(byDefault.startingAt(version.modifiedMs())));
    }

    static ObjectCommitted committed(
            ObjectState state,
            ForKey command,
            ObjectVersion version,
            @Nullable UploadId fromUpload) {
        return new ObjectCommitted(
                command.commandId(),
                command.bucket(),
                command.key(),
                version,
                fromUpload,
                state.nextSequence(version.modifiedMs(), version.id()),
                writesNullVersion(state),
                command.origin());
    }

    static ObjectWritten written(ObjectState state, ObjectCommitted committed) {
        VersionName name = state.rules().isVersioned() ? committed.name() : null;
        return ObjectWritten.of(committed.version(), name)
                .withExpiry(
                        Expirations.of(state.lifecycle(), committed.key(), committed.version()));
    }

    /** Returns the decision that rejects a command, without events. */
    public static Decision<ObjectEvent, ObjectReply> rejected(Rejection reason, String detail) {
        return Decision.reply(new ObjectRejected(reason, detail));
    }
}
