package io.cyxcloud.placement.object.core;

import static io.cyxcloud.placement.object.core.ObjectDecider.rejected;

import io.cyxcloud.events.object.ObjectCommand.AbortUpload;
import io.cyxcloud.events.object.ObjectCommand.CommitPart;
import io.cyxcloud.events.object.ObjectCommand.CompleteUpload;
import io.cyxcloud.events.object.ObjectCommand.StartUpload;
import io.cyxcloud.events.object.ObjectEvent;
import io.cyxcloud.events.object.ObjectEvent.ObjectCommitted;
import io.cyxcloud.events.object.ObjectEvent.PartCommitted;
import io.cyxcloud.events.object.ObjectEvent.UploadAborted;
import io.cyxcloud.events.object.ObjectEvent.UploadCompleted;
import io.cyxcloud.events.object.ObjectEvent.UploadStarted;
import io.cyxcloud.events.object.ObjectVersion;
import io.cyxcloud.events.object.WriteCondition;
import io.cyxcloud.events.value.UploadId;
import io.cyxcloud.placement.api.query.ObjectReply;
import io.cyxcloud.placement.api.query.ObjectReply.ObjectAccepted;
import io.cyxcloud.placement.api.query.ObjectReply.ObjectRejected;
import io.cyxcloud.placement.api.query.ObjectReply.ObjectWritten;
import io.cyxcloud.placement.api.query.Rejection;
import io.cyxcloud.placement.api.row.ObjectRow;
import io.cyxcloud.placement.api.row.UploadRow;
import io.cyxcloud.placement.lifecycle.core.Expirations;
import io.cyxcloud.placement.runtime.core.Decision;
import java.util.Objects;
import java.util.Optional;

/** Decides multipart upload commands. */
final class UploadDecider {
    private UploadDecider() {}

    static Decision<ObjectEvent, ObjectReply> start(ObjectState state, StartUpload start) {
        UploadRow existing = state.upload();
        if (existing != null) {
            // Upload ids are random, so this is a retry.
            return Decision.reply(started(state, start.key(), existing));
        }
        if (start.template().attributes().hasLock()) {
            if (!state.rules().objectLock()) {
                return rejected(Rejection.LOCK_NOT_ENABLED, "the bucket does not have object lock");
            }
        }
        UploadStarted event =
                new UploadStarted(
                        start.commandId(),
                        start.bucket(),
                        start.key(),
                        start.upload(),
                        start.template(),
                        start.atMs(),
                        start.origin());
        return Decision.of(started(state, start.key(), ObjectFold.uploadRow(state, event)), event);
    }

    private static ObjectAccepted started(ObjectState state, String key, UploadRow upload) {
        return new ObjectAccepted(
                upload.name(),
                false,
                Expirations.ofUpload(state.lifecycle(), key, upload.startedMs()));
    }

    static Decision<ObjectEvent, ObjectReply> commitPart(ObjectState state, CommitPart commit) {
        if (state.upload() == null) {
            return noSuchUpload(commit.upload());
        }
        if (commit.part().equals(state.parts().get(commit.part().number()))) {
            return Decision.reply(new ObjectAccepted());
        }
        if (!SliceBudget.admits(state.upload(), commit.part())) {
            return rejected(
                    Rejection.INVALID_ARGUMENT,
                    "the upload refers to too many slices of other objects");
        }
        return Decision.of(
                new ObjectAccepted(),
                new PartCommitted(
                        commit.bucket(),
                        commit.key(),
                        commit.upload(),
                        commit.part(),
                        commit.origin()));
    }

    static Decision<ObjectEvent, ObjectReply> complete(
            ObjectState state, CompleteUpload complete, long logMs) {
        UploadRow upload = state.upload();
        if (upload == null) {
            return completeAgain(state, complete);
        }
        Optional<ObjectRejected> rejection =
                UploadAssembly.check(state.parts(), complete.parts())
                        .or(() ->
                                WritePreconditions.checkCondition(
                                        state.newest(), complete.condition()))
                        .or(() -> checkConflict(state, upload, complete.condition()))
                        .or(() ->
                                WritePreconditions.checkNullVersionLock(
                                        state, Math.min(complete.atMs(), logMs)));
        if (rejection.isPresent()) {
            return Decision.reply(rejection.get());
        }
        ObjectVersion version = UploadAssembly.assemble(upload.template(), state.parts(), complete);
        if (!UploadAssembly.matchesExpectedChecksum(upload.template(), complete, version)) {
            return badDigest(complete, version);
        }
        ObjectCommitted committed =
                ObjectDecider.committed(
                        state,
                        complete,
                        ObjectDecider.asStored(state, version, complete.condition()),
                        complete.upload());
        return Decision.of(
                ObjectDecider.written(state, committed),
                committed,
                new UploadCompleted(
                        complete.bucket(),
                        complete.key(),
                        complete.upload(),
                        version.id(),
                        complete.atMs(),
                        complete.origin(),
                        UploadAssembly.digest(complete)));
    }

    /** Repeats the reply to an identical request, for as long as its version exists. */
    private static Decision<ObjectEvent, ObjectReply> completeAgain(
            ObjectState state, CompleteUpload complete) {
        ObjectRow row = state.objectWithId(complete.version());
        if (row == null
                || !complete.upload().equals(row.fromUpload())
                || !Objects.equals(UploadAssembly.digest(complete), row.completion())) {
            return noSuchUpload(complete.upload());
        }
        String expected = complete.checksum();
        if (expected != null
                && row.version().checksums().values().stream()
                        .noneMatch(own -> own.equals(expected) || own.startsWith(expected + "-"))) {
            return badDigest(complete, row.version());
        }
        return Decision.reply(
                ObjectWritten.of(row.version(), state.nameOf(row))
                        .withExpiry(
                                row.equals(state.row())
                                        ? Expirations.of(
                                                state.lifecycle(), complete.key(), row.version())
                                        : null));
    }

    private static Decision<ObjectEvent, ObjectReply> badDigest(
            CompleteUpload complete, ObjectVersion version) {
        return rejected(
                Rejection.BAD_DIGEST,
                "expected " + complete.checksum() + ", computed " + version.checksums());
    }

    /**
     * Rejects a conditional completion if the key was written or deleted after the upload started,
     * even though the condition holds now.
     */
    private static Optional<ObjectRejected> checkConflict(
            ObjectState state, UploadRow upload, WriteCondition condition) {
        return condition instanceof WriteCondition.Always
                        || condition instanceof WriteCondition.Imported
                        || state.writeCount() == upload.writeCount()
                ? Optional.empty()
                : WritePreconditions.reject(
                        Rejection.CONDITIONAL_CONFLICT,
                        condition instanceof WriteCondition.IfEtag ? "If-Match" : "If-None-Match");
    }

    static Decision<ObjectEvent, ObjectReply> abort(ObjectState state, AbortUpload abort) {
        return state.upload() == null
                ? noSuchUpload(abort.upload())
                : Decision.of(
                        new ObjectAccepted(),
                        new UploadAborted(
                                abort.bucket(),
                                abort.key(),
                                abort.upload(),
                                abort.atMs(),
                                abort.origin()));
    }

    private static Decision<ObjectEvent, ObjectReply> noSuchUpload(UploadId upload) {
        return rejected(Rejection.NO_SUCH_UPLOAD, upload.toString());
    }
}
