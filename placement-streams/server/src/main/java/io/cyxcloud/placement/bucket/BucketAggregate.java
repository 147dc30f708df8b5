package io.cyxcloud.placement.bucket;

import io.cyxcloud.events.bucket.BucketCommand;
import io.cyxcloud.events.bucket.BucketEvent;
import io.cyxcloud.events.codec.RecordDecoder;
import io.cyxcloud.events.query.BucketReply;
import io.cyxcloud.events.query.BucketReply.BucketRejected;
import io.cyxcloud.events.query.Rejection;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.placement.bucket.core.BucketDecider;
import io.cyxcloud.placement.runtime.Aggregate;
import io.cyxcloud.placement.runtime.Change;
import io.cyxcloud.placement.runtime.InputRecord;
import io.cyxcloud.placement.runtime.OpenPartition;
import io.cyxcloud.placement.runtime.OutputTopic;
import io.cyxcloud.placement.runtime.core.Decision;
import io.cyxcloud.placement.store.Rows;
import java.util.List;

/** Connects {@link BucketDecider} to the bucket tables. Confined to the task's thread. */
public final class BucketAggregate implements Aggregate<BucketReply> {
    private static final RecordDecoder<BucketCommand> COMMANDS =
            RecordDecoder.strict(Topics.BUCKET_COMMANDS);
    private static final OutputTopic<BucketEvent> EVENTS = new OutputTopic<>(Topics.BUCKET_EVENTS);

    private final BucketTables tables;
    private final BucketView view;

    public BucketAggregate(Rows rows, BucketView view) {
        this.tables = new BucketTables(rows);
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
        Decision<BucketEvent, BucketReply> decision =
                BucketDecider.decide(
                        tables.bucket(command.name()), tables.ownedCount(command), command);
        return new Change<>(
                command.commandId(),
                decision.reply(),
                () -> decision.events().forEach(tables::store),
                () -> EVENTS.events(decision.events(), at));
    }
}
