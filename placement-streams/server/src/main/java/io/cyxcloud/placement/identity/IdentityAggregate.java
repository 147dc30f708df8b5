package io.cyxcloud.placement.identity;

import io.cyxcloud.events.codec.RecordDecoder;
import io.cyxcloud.events.identity.IdentityCommand;
import io.cyxcloud.events.identity.IdentityEvent;
import io.cyxcloud.events.identity.IdentityRejection;
import io.cyxcloud.events.identity.IdentityReply;
import io.cyxcloud.events.identity.IdentityReply.IdentityRejected;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.placement.identity.core.EntityDecider;
import io.cyxcloud.placement.identity.core.IdentityDecider;
import io.cyxcloud.placement.runtime.Aggregate;
import io.cyxcloud.placement.runtime.Change;
import io.cyxcloud.placement.runtime.InputRecord;
import io.cyxcloud.placement.runtime.OpenPartition;
import io.cyxcloud.placement.runtime.OutputTopic;
import io.cyxcloud.placement.runtime.core.Decision;
import io.cyxcloud.placement.store.Rows;
import java.util.ArrayList;
import java.util.List;

/**
 * Connects {@link IdentityDecider} and {@link EntityDecider} to the identity tables. Confined to
 * the task's thread.
 */
public final class IdentityAggregate implements Aggregate<IdentityReply> {
    private static final RecordDecoder<IdentityCommand> COMMANDS =
            RecordDecoder.strict(Topics.IDENTITY_COMMANDS);
    private static final OutputTopic<IdentityEvent> EVENTS =
            new OutputTopic<>(Topics.IDENTITY_EVENTS);

    private final IdentityTables tables;
    private final IdentityView view;

    public IdentityAggregate(Rows rows, IdentityView view) {
        this.tables = new IdentityTables(rows);
        this.view = view;
    }

    @Override
    public List<Input<?, IdentityReply>> inputs() {
        return List.of(new Input<>(COMMANDS, this::decide));
    }

    @Override
    public List<OpenPartition<IdentityReply>> progress() {
        return List.of(view.open());
    }

    @Override
    public IdentityReply undecodableReply() {
        return new IdentityRejected(
                IdentityRejection.INVALID_INPUT, "the command cannot be decoded");
    }

    private Change<IdentityReply> decide(IdentityCommand command, InputRecord at) {
        Decision<IdentityEvent, IdentityReply> decision =
                switch (command) {
                    case IdentityCommand.ForUser typed ->
                            IdentityDecider.decide(tables.load(typed), typed);
                    case IdentityCommand.ForEntity typed ->
                            EntityDecider.decide(tables.load(typed), typed);
                };
        List<IdentityEvent> events = new ArrayList<>(decision.events());
        if (!events.isEmpty()) {
            tables.snapshots().duePage().ifPresent(events::addFirst);
        }
        Runnable store =
                () -> {
                    events.forEach(tables::store);
                    tables.recordDecision(at.offset(), command.commandId(), decision.reply());
                };
        return new Change<>(
                command.commandId(), decision.reply(), store, () -> EVENTS.events(events, at));
    }
}
