package io.cyxcloud.placement.object;

import static io.cyxcloud.placement.object.core.ObjectDecider.rejected;

import io.cyxcloud.events.object.ObjectCommand;
import io.cyxcloud.events.object.ObjectCommand.ChangeClone;
import io.cyxcloud.events.object.ObjectCommand.CreateClone;
import io.cyxcloud.events.object.ObjectCommand.FenceBucket;
import io.cyxcloud.events.object.ObjectCommand.ForKey;
import io.cyxcloud.events.object.ObjectCommand.PurgeObject;
import io.cyxcloud.events.object.ObjectEvent;
import io.cyxcloud.events.object.ObjectEvent.CloneChanged;
import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.events.value.CloneState;
import io.cyxcloud.events.value.CloneStep;
import io.cyxcloud.events.value.VersionId;
import io.cyxcloud.placement.api.query.ObjectReply;
import io.cyxcloud.placement.api.query.ObjectReply.PartitionFenced;
import io.cyxcloud.placement.api.query.Rejection;
import io.cyxcloud.placement.api.query.StoredSize;
import io.cyxcloud.placement.clock.core.PartitionClock;
import io.cyxcloud.placement.object.core.CloneDecider;
import io.cyxcloud.placement.object.core.ObjectDecider;
import io.cyxcloud.placement.object.core.ObjectFold;
import io.cyxcloud.placement.object.core.ObjectState;
import io.cyxcloud.placement.runtime.core.Decision;
import io.cyxcloud.placement.store.Rows;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/**
 * Decides and applies a command together with its consequences for snapshots and forks. A bucket
 * without any costs two cached lookups. Confined to the task's thread.
 */
record CloneCommands(Rows rows, ObjectTables tables) {

    /** Returns whether {@link #inherit} must precede the decision. */
    boolean mustInherit(ForKey command) {
        return !command.bucket().isSnapshot()
                && !CopyOnWrite.isMaintenance(command)
                && tables.clones().inherited(command.bucket(), command.key()) != null;
    }

    void inherit(ForKey command, CommandEffects effects) {
        sharing(effects).inherit(command.bucket(), command.key());
    }

    Decision<ObjectEvent, ObjectReply> decide(
            ObjectState state, ObjectCommand command, PartitionClock clock) {
        CloneTables clones = tables.clones();
        return switch (command) {
            case CreateClone create when tables.fence(create.bucket()) != null ->
                    rejected(Rejection.NO_SUCH_BUCKET, "the bucket is being deleted");
            case CreateClone create ->
                    CloneDecider.create(
                            clones.of(create.bucket()),
                            clones.depth(create.bucket()),
                            create,
                            clock.timeMs());
            case ChangeClone change ->
                    CloneDecider.change(
                            clones.of(change.bucket()), change, clock.timeMs(), clock.expiryMs());
            case ForKey write when write.bucket().isSnapshot() ->
                    rejected(Rejection.INVALID_BUCKET_STATE, "a snapshot is read-only");
            case ForKey write
                    when !CopyOnWrite.isMaintenance(write)
                            && CloneDecider.isPaused(clones.of(write.bucket()), clock.timeMs()) ->
                    rejected(Rejection.WRITES_PAUSED, "a snapshot or fork is being created");
            case PurgeObject purge when hasRelatives(purge) -> {
                var own = ObjectDecider.decide(state, purge, clock.expiryMs());
                yield new ClonePurge(tables, purge, state, own.events())
                        .amend(own, clock.expiryMs());
            }
            case FenceBucket fence ->
                    new Decision<>(
                            ObjectDecider.decide(state, fence, clock.expiryMs()).events(),
                            new PartitionFenced(
                                    state.bucketEmpty(),
                                    tables.sizes().inherited(fence.bucket()).objectCount()));
            default -> ObjectDecider.decide(state, command, clock.expiryMs());
        };
    }

    void apply(
            ObjectCommand command,
            ObjectState before,
            List<ObjectEvent> events,
            CommandEffects effects) {
        CloneTables clones = tables.clones();
        if (command instanceof ForKey write) {
            sharing(effects).retain(write, before, events);
        }
        effects.applyDecision(command, before, events);
        if (command instanceof ForKey write && !clones.of(write.bucket()).clones().isEmpty()) {
            Set<VersionId> deleted = before.objectsMissingFrom(ObjectFold.apply(before, events));
            if (!deleted.isEmpty()) {
                sharing(effects).charge(write.bucket(), write.key(), deleted);
            }
        }
        ObjectEvent first = events.isEmpty() ? null : events.getFirst();
        switch (command) {
            case CreateClone create when first instanceof CloneChanged changed -> {
                clones.add(changed.after(), effects.at().timeMs());
                BucketId origin = Objects.requireNonNullElse(create.snapshot(), create.bucket());
                StoredSize size = tables.sizes().current(origin);
                if (create.id().isSnapshot()) {
                    tables.sizes().add(create.id(), size, size);
                } else {
                    effects.addInheritedSize(create.id(), size);
                }
            }
            case ChangeClone change when first instanceof CloneChanged changed -> {
                if (changed.after().state() == CloneState.DROPPED) {
                    StoredSize inherited = tables.sizes().inherited(change.id());
                    effects.addInheritedSize(change.id(), StoredSize.NONE.minus(inherited));
                }
                clones.update(changed.after());
            }
            case ChangeClone change when change.step() == CloneStep.SWEEP ->
                    Optional.ofNullable(clones.of(change.bucket()).find(change.id()))
                            .ifPresent(clone ->
                                    new CloneSweep(rows, tables).step(clone, sharing(effects)));
            case PurgeObject purge when first != null && hasRelatives(purge) ->
                    new ClonePurge(tables, purge, before, events).apply(sharing(effects));
            default -> {}
        }
    }

    /** A fork that was deleted or undeleted may have lost its base, but not its family. */
    private boolean hasRelatives(PurgeObject purge) {
        BucketId bucket = purge.bucket();
        return tables.clones().of(bucket).lastSequence() > 0
                || tables.clones().base(bucket) != null
                || !tables.deletedRelatives(bucket, purge.key()).isEmpty();
    }

    private CopyOnWrite sharing(CommandEffects effects) {
        return new CopyOnWrite(tables.clones(), tables.sizes(), effects);
    }
}
