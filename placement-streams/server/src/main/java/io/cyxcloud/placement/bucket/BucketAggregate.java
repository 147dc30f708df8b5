package io.cyxcloud.placement.bucket;

import io.cyxcloud.events.bucket.BucketCommand;
import io.cyxcloud.events.bucket.BucketCommand.SaveJob;
import io.cyxcloud.events.bucket.BucketEvent;
import io.cyxcloud.events.codec.RecordDecoder;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.placement.api.query.BucketReply;
import io.cyxcloud.placement.api.query.BucketReply.BucketRejected;
import io.cyxcloud.placement.api.query.Rejection;
import io.cyxcloud.placement.bucket.core.BucketDecider;
import io.cyxcloud.placement.bucket.core.JobDecider;
import io.cyxcloud.placement.runtime.Aggregate;
import io.cyxcloud.placement.runtime.Change;
import io.cyxcloud.placement.runtime.InputRecord;
import io.cyxcloud.placement.runtime.OpenPartition;
import io.cyxcloud.placement.runtime.OutputTopic;
import io.cyxcloud.placement.runtime.core.Decision;
import io.cyxcloud.placement.store.Rows;
import java.util.List;

/**
 * Connects {@link BucketDecider} and {@link JobDecider} to the bucket tables. Confined to the
 * task's thread.
 */
public final class BucketAggregate implements Aggregate<BucketReply> {
    private static final RecordDecoder<BucketCommand> COMMANDS =
            RecordDecoder.strict(Topics.BUCKET_COMMANDS);
    private static final OutputTopic<BucketEvent> EVENTS = new OutputTopic<>(Topics.BUCKET_EVENTS);

    private final BucketTables tables;
    private final JobTable jobs;
    private final BucketView view;

    public BucketAggregate(Rows rows, BucketView view) {
        this.tables = new BucketTables(rows);
        this.jobs = new JobTable(rows);
        this.view = view;
    }

    @Override
    public List<Input<?, BucketReply>> inputs() {
        return List.of(new Input<>(COMMANDS, this::decide));
    }

    @Override
    public List<OpenPartition<BucketReply>> progress() {
        return List.of(view.open());
    }

    @Override
    public BucketReply undecodableReply() {
        return new BucketRejected(Rejection.INVALID_ARGUMENT, "the command cannot be decoded");
    }

    private Change<BucketReply> decide(BucketCommand command, InputRecord at) {
        if (at.isOutdated()) {
            var reply = new BucketRejected(Rejection.LOG_RECOVERED, "");
            return new Change<>(command.commandId(), reply, () -> {}, List::of);
        }
        if (command instanceof SaveJob save) {
            return decideJob(save, at);
        }
        Decision<BucketEvent, BucketReply> decision = tables.decide(command);
        return new Change<>(
                command.commandId(),
                decision.reply(),
                () -> {
                    if (command instanceof BucketCommand.FinishBucketDeletion finish) {
                        tables.deleted().forget(finish.historyFromMs());
                    }
                    decision.events().forEach(tables::store);
                },
                () -> EVENTS.events(decision.events(), at));
    }

    /** The row comes from the command, because events must not have cursors or credentials. */
    private Change<BucketReply> decideJob(SaveJob command, InputRecord at) {
        Decision<BucketEvent, BucketReply> decision =
                JobDecider.decide(tables.bucket(command.name()), jobs.find(command.id()), command);
        return new Change<>(
                command.commandId(),
                decision.reply(),
                decision.reply() instanceof BucketRejected
                        ? () -> {}
                        : () -> jobs.store(command.id(), command.job()),
                () -> EVENTS.events(decision.events(), at));
    }
}
