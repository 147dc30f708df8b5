package io.cyxcloud.placement.object.core;

import static io.cyxcloud.placement.object.core.ObjectDecider.rejected;

import io.cyxcloud.events.object.ObjectCommand.DeleteAnnotation;
import io.cyxcloud.events.object.ObjectCommand.DeleteObject;
import io.cyxcloud.events.object.ObjectCommand.ExpireVersion;
import io.cyxcloud.events.object.ObjectCommand.ForVersion;
import io.cyxcloud.events.object.ObjectCommand.PurgeObject;
import io.cyxcloud.events.object.ObjectCommand.PutAnnotation;
import io.cyxcloud.events.object.ObjectCommand.RecordReplication;
import io.cyxcloud.events.object.ObjectCommand.RelocateData;
import io.cyxcloud.events.object.ObjectCommand.RewrapKeys;
import io.cyxcloud.events.object.ObjectCommand.SetObjectAcl;
import io.cyxcloud.events.object.ObjectCommand.SetObjectLegalHold;
import io.cyxcloud.events.object.ObjectCommand.SetObjectRetention;
import io.cyxcloud.events.object.ObjectCommand.TagObject;
import io.cyxcloud.events.object.ObjectCommand.UpdateEncryption;
import io.cyxcloud.events.object.ObjectEvent;
import io.cyxcloud.events.object.ObjectEvent.DeleteMarkerCreated;
import io.cyxcloud.events.object.ObjectEvent.ObjectAclSet;
import io.cyxcloud.events.object.ObjectEvent.ObjectDeleted;
import io.cyxcloud.events.object.ObjectEvent.ObjectLegalHoldSet;
import io.cyxcloud.events.object.ObjectEvent.ObjectRetentionSet;
import io.cyxcloud.events.object.ObjectEvent.ObjectTagged;
import io.cyxcloud.events.value.VersionId;
import io.cyxcloud.events.value.VersionName;
import io.cyxcloud.events.value.VersionName.ExactVersion;
import io.cyxcloud.events.value.VersionName.NullVersion;
import io.cyxcloud.placement.api.query.ObjectReply;
import io.cyxcloud.placement.api.query.ObjectReply.ObjectAccepted;
import io.cyxcloud.placement.api.query.ObjectReply.ObjectRejected;
import io.cyxcloud.placement.api.query.Rejection;
import io.cyxcloud.placement.api.row.MarkerRow;
import io.cyxcloud.placement.api.row.ObjectRow;
import io.cyxcloud.placement.api.row.VersionRow;
import io.cyxcloud.placement.runtime.core.Decision;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;

/** Decides deletions and changes to existing versions. */
final class VersionDecider {
    private VersionDecider() {}

    static Decision<ObjectEvent, ObjectReply> decide(
            ObjectState state, ForVersion command, long logMs) {
        return switch (command) {
            case DeleteObject delete ->
                    delete.version() != null
                            ? deleteVersion(state, delete, delete.version(), logMs)
                            : state.rules().isVersioned()
                                    ? createDeleteMarker(state, delete, logMs)
                                    : deleteCurrent(state, delete);
            case PurgeObject purge -> PurgeDecider.purge(state, purge, logMs);
            case ExpireVersion expire -> ExpiryDecider.expire(state, expire, logMs);
            case RelocateData relocate -> RelocationDecider.decide(state, relocate, logMs);
            case RewrapKeys rewrap -> RewrapDecider.decide(state, rewrap);
            case UpdateEncryption update ->
                    withExpectedObject(
                            state,
                            update,
                            update.expectedVersion(),
                            row -> RewrapDecider.update(state, row, update, logMs));
            case PutAnnotation put ->
                    withExpectedObject(
                            state,
                            put,
                            put.expectedVersion(),
                            row -> AnnotationDecider.put(state, row, put, logMs));
            case DeleteAnnotation delete ->
                    withExpectedObject(
                            state,
                            delete,
                            delete.expectedVersion(),
                            row -> AnnotationDecider.delete(state, row, delete, logMs));
            case RecordReplication outcome -> ReplicationDecider.record(state, outcome);
            case TagObject tag -> tag(state, tag);
            case SetObjectRetention retain -> retain(state, retain, logMs);
            case SetObjectLegalHold hold -> hold(state, hold);
            case SetObjectAcl set -> setAcl(state, set);
        };
    }

    private static Decision<ObjectEvent, ObjectReply> deleteCurrent(
            ObjectState state, DeleteObject delete) {
        ObjectRow row = state.row();
        Optional<ObjectRejected> rejection =
                WritePreconditions.checkCondition(row, delete.condition());
        if (rejection.isPresent()) {
            return Decision.reply(rejection.get());
        }
        return row == null
                ? Decision.reply(new ObjectAccepted())
                : Decision.of(new ObjectAccepted(), deleted(delete, row));
    }

    private static Decision<ObjectEvent, ObjectReply> createDeleteMarker(
            ObjectState state, DeleteObject delete, long logMs) {
        Optional<ObjectRejected> rejection =
                WritePreconditions.checkCondition(state.newest(), delete.condition())
                        .or(() ->
                                WritePreconditions.checkNullVersionLock(
                                        state, Math.min(delete.atMs(), logMs)));
        if (rejection.isPresent()) {
            return Decision.reply(rejection.get());
        }
        VersionId id = new VersionId(delete.commandId().value());
        long sequence = state.nextSequence(delete.atMs(), id);
        boolean asNull = ObjectDecider.writesNullVersion(state);
        return Decision.of(
                new ObjectAccepted(
                        asNull ? new NullVersion() : new ExactVersion(sequence, id), true),
                new DeleteMarkerCreated(
                        delete.commandId(),
                        delete.bucket(),
                        delete.key(),
                        id,
                        sequence,
                        asNull,
                        delete.atMs(),
                        delete.origin()));
    }

    private static Decision<ObjectEvent, ObjectReply> deleteVersion(
            ObjectState state, DeleteObject delete, VersionName name, long logMs) {
        VersionRow target = state.find(name);
        Optional<ObjectRejected> rejection =
                WritePreconditions.checkCondition(target, delete.condition());
        if (rejection.isEmpty() && target != null) {
            rejection =
                    WritePreconditions.checkObjectLock(
                            target, Math.min(delete.atMs(), logMs), delete.bypassGovernance());
        }
        if (rejection.isPresent()) {
            return Decision.reply(rejection.get());
        }
        return target == null
                ? Decision.reply(new ObjectAccepted(name, false))
                : Decision.of(
                        new ObjectAccepted(name, target instanceof MarkerRow),
                        deleted(delete, target));
    }

    private static Decision<ObjectEvent, ObjectReply> tag(ObjectState state, TagObject tag) {
        if (tag.tags().size() > TagObject.TAGS_MAX) {
            return rejected(
                    Rejection.INVALID_ARGUMENT,
                    tag.tags().size() + " tags: expected up to " + TagObject.TAGS_MAX);
        }
        return withTargetObject(
                state,
                tag,
                row ->
                        row.version().attributes().tags().equals(tag.tags())
                                ? accepted(state, row)
                                : accepted(
                                        state,
                                        row,
                                        new ObjectTagged(
                                                tag.bucket(),
                                                tag.key(),
                                                row.id(),
                                                row.sequence(),
                                                tag.tags(),
                                                tag.atMs(),
                                                tag.origin())));
    }

    private static Decision<ObjectEvent, ObjectReply> retain(
            ObjectState state, SetObjectRetention retain, long logMs) {
        if (!state.rules().objectLock()) {
            return lockNotEnabled();
        }
        return withTargetObject(state, retain, row -> retain(state, row, retain, logMs));
    }

    private static Decision<ObjectEvent, ObjectReply> retain(
            ObjectState state, ObjectRow row, SetObjectRetention retain, long logMs) {
        RetentionDecider change =
                new RetentionDecider(row.version().attributes().retention(), retain, logMs);
        Optional<ObjectRejected> rejection = change.rejection();
        if (rejection.isPresent()) {
            return Decision.reply(rejection.get());
        }
        return accepted(
                state,
                row,
                new ObjectRetentionSet(
                        retain.bucket(),
                        retain.key(),
                        row.id(),
                        row.sequence(),
                        change.result(),
                        retain.atMs(),
                        retain.origin()));
    }

    private static Decision<ObjectEvent, ObjectReply> hold(
            ObjectState state, SetObjectLegalHold hold) {
        if (!state.rules().objectLock()) {
            return lockNotEnabled();
        }
        return withTargetObject(
                state,
                hold,
                row ->
                        row.version().attributes().hasLegalHoldStatus()
                                        && row.version().attributes().legalHold()
                                                == hold.legalHold()
                                ? accepted(state, row)
                                : accepted(
                                        state,
                                        row,
                                        new ObjectLegalHoldSet(
                                                hold.bucket(),
                                                hold.key(),
                                                row.id(),
                                                row.sequence(),
                                                hold.legalHold(),
                                                hold.atMs(),
                                                hold.origin())));
    }

    private static Decision<ObjectEvent, ObjectReply> setAcl(ObjectState state, SetObjectAcl set) {
        return withExpectedObject(
                state,
                set,
                set.expectedVersion(),
                row ->
                        Objects.equals(row.version().attributes().acl(), set.acl())
                                ? accepted(state, row)
                                : accepted(
                                        state,
                                        row,
                                        new ObjectAclSet(
                                                set.bucket(),
                                                set.key(),
                                                row.id(),
                                                row.sequence(),
                                                set.acl(),
                                                set.atMs(),
                                                set.origin())));
    }

    /** Like {@link #withTargetObject}, for a command that was prepared for one version. */
    private static Decision<ObjectEvent, ObjectReply> withExpectedObject(
            ObjectState state,
            ForVersion command,
            VersionId expected,
            Function<ObjectRow, Decision<ObjectEvent, ObjectReply>> change) {
        return withTargetObject(
                state,
                command,
                row ->
                        row.id().equals(expected)
                                ? change.apply(row)
                                : rejected(
                                        Rejection.PRECONDITION_FAILED,
                                        "another version was written concurrently"));
    }

    private static Decision<ObjectEvent, ObjectReply> withTargetObject(
            ObjectState state,
            ForVersion command,
            Function<ObjectRow, Decision<ObjectEvent, ObjectReply>> change) {
        VersionName name = command.version();
        VersionRow target = name == null ? state.newest() : state.find(name);
        return switch (target) {
            case ObjectRow row -> change.apply(row);
            case MarkerRow marker -> rejected(Rejection.IS_DELETE_MARKER, marker.name().toString());
            case null ->
                    Decision.reply(
                            name == null
                                    ? new ObjectRejected(Rejection.NO_SUCH_KEY, command.key())
                                    : new ObjectRejected(
                                            Rejection.NO_SUCH_VERSION, name.toString()));
        };
    }

    private static ObjectDeleted deleted(DeleteObject delete, VersionRow row) {
        return new ObjectDeleted(
                delete.bucket(),
                delete.key(),
                row.id(),
                delete.atMs(),
                row.sequence(),
                delete.origin());
    }

    private static Decision<ObjectEvent, ObjectReply> accepted(
            ObjectState state, ObjectRow row, ObjectEvent... events) {
        return Decision.of(new ObjectAccepted(state.nameOf(row), false), events);
    }

    private static Decision<ObjectEvent, ObjectReply> lockNotEnabled() {
        return rejected(Rejection.LOCK_NOT_ENABLED, "the bucket does not have object lock");
    }
}
