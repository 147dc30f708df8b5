package io.cyxcloud.events.object;

import io.cyxcloud.events.object.ObjectCommand.AbortUpload;
import io.cyxcloud.events.object.ObjectCommand.AnnounceWrite;
import io.cyxcloud.events.object.ObjectCommand.CommitObject;
import io.cyxcloud.events.object.ObjectCommand.CommitPart;
import io.cyxcloud.events.object.ObjectCommand.CompleteUpload;
import io.cyxcloud.events.object.ObjectCommand.DeleteAnnotation;
import io.cyxcloud.events.object.ObjectCommand.DeleteObject;
import io.cyxcloud.events.object.ObjectCommand.ExpireUpload;
import io.cyxcloud.events.object.ObjectCommand.ExpireVersion;
import io.cyxcloud.events.object.ObjectCommand.ForKey;
import io.cyxcloud.events.object.ObjectCommand.PurgeObject;
import io.cyxcloud.events.object.ObjectCommand.PutAnnotation;
import io.cyxcloud.events.object.ObjectCommand.RecordReplication;
import io.cyxcloud.events.object.ObjectCommand.RelocateData;
import io.cyxcloud.events.object.ObjectCommand.RestoreFromSnapshot;
import io.cyxcloud.events.object.ObjectCommand.RewrapKeys;
import io.cyxcloud.events.object.ObjectCommand.SetObjectAcl;
import io.cyxcloud.events.object.ObjectCommand.SetObjectLegalHold;
import io.cyxcloud.events.object.ObjectCommand.SetObjectRetention;
import io.cyxcloud.events.object.ObjectCommand.StartUpload;
import io.cyxcloud.events.object.ObjectCommand.TagObject;
import io.cyxcloud.events.object.ObjectCommand.UpdateEncryption;
import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.events.value.CommandId;
import io.cyxcloud.events.value.RequestOrigin;

/** Copies commands for a key with the fields that their sender fills in last. */
final class KeyCommands {
    private KeyCommands() {}

    static ForKey copy(ForKey command, BucketId bucket, RequestOrigin origin) {
        CommandId id = command.commandId();
        String key = command.key();
        return switch (command) {
            case CommitObject c ->
                    new CommitObject(
                            id,
                            bucket,
                            key,
                            c.version(),
                            c.condition(),
                            c.method(),
                            c.restoredFromMs(),
                            c.annotations(),
                            origin,
                            c.copyLease());
            case DeleteObject c ->
                    new DeleteObject(
                            id,
                            bucket,
                            key,
                            c.condition(),
                            c.atMs(),
                            c.version(),
                            c.bypassGovernance(),
                            c.isRestore(),
                            origin);
            case PurgeObject c ->
                    new PurgeObject(
                            id,
                            bucket,
                            key,
                            c.version(),
                            c.requestedBy(),
                            c.bypassGovernance(),
                            origin,
                            c.deletedRelatives());
            case TagObject c ->
                    new TagObject(id, bucket, key, c.version(), c.tags(), c.atMs(), origin);
            case PutAnnotation c ->
                    new PutAnnotation(
                            id,
                            bucket,
                            key,
                            c.version(),
                            c.expectedVersion(),
                            c.annotation(),
                            c.encryption(),
                            c.bypassGovernance(),
                            origin);
            case DeleteAnnotation c ->
                    new DeleteAnnotation(
                            id,
                            bucket,
                            key,
                            c.version(),
                            c.expectedVersion(),
                            c.name(),
                            c.bypassGovernance(),
                            c.atMs(),
                            origin);
            case SetObjectRetention c ->
                    new SetObjectRetention(
                            id,
                            bucket,
                            key,
                            c.version(),
                            c.retention(),
                            c.bypassGovernance(),
                            c.atMs(),
                            origin);
            case SetObjectLegalHold c ->
                    new SetObjectLegalHold(
                            id, bucket, key, c.version(), c.legalHold(), c.atMs(), origin);
            case SetObjectAcl c ->
                    new SetObjectAcl(
                            id,
                            bucket,
                            key,
                            c.version(),
                            c.expectedVersion(),
                            c.acl(),
                            c.atMs(),
                            origin);
            case RelocateData c ->
                    new RelocateData(
                            id,
                            bucket,
                            key,
                            c.version(),
                            c.from(),
                            c.body(),
                            c.storageClass(),
                            origin);
            case RewrapKeys c ->
                    new RewrapKeys(id, bucket, key, c.version(), c.keys(), c.encryption(), origin);
            case UpdateEncryption c ->
                    new UpdateEncryption(
                            id,
                            bucket,
                            key,
                            c.version(),
                            c.expectedVersion(),
                            c.encryption(),
                            c.keys(),
                            c.atMs(),
                            origin);
            case StartUpload c ->
                    new StartUpload(id, bucket, key, c.upload(), c.template(), c.atMs(), origin);
            case CommitPart c ->
                    new CommitPart(id, bucket, key, c.upload(), c.part(), c.copied(), origin);
            case CompleteUpload c ->
                    new CompleteUpload(
                            id,
                            bucket,
                            key,
                            c.upload(),
                            c.version(),
                            c.parts(),
                            c.condition(),
                            c.atMs(),
                            c.checksum(),
                            origin,
                            c.listedChecksums());
            case AbortUpload c -> new AbortUpload(id, bucket, key, c.upload(), c.atMs(), origin);
            case ExpireVersion c -> new ExpireVersion(id, bucket, key, c.version(), origin);
            case ExpireUpload c -> new ExpireUpload(id, bucket, key, c.upload(), origin);
            case RestoreFromSnapshot c ->
                    new RestoreFromSnapshot(id, bucket, key, c.snapshot(), c.etag(), origin);
            case AnnounceWrite c ->
                    new AnnounceWrite(id, bucket, key, c.write(), c.claims(), c.epoch(), origin);
            case RecordReplication c ->
                    new RecordReplication(id, bucket, key, c.version(), c.state(), origin);
        };
    }
}
