package io.cyxcloud.cli.log;

import io.cyxcloud.cli.options.BrokerOptions;
import io.cyxcloud.events.log.EventLog;
import io.cyxcloud.events.log.LogPosition;
import io.cyxcloud.events.log.LogUnavailableException;
import io.cyxcloud.events.object.ObjectCommand.ConfirmTime;
import io.cyxcloud.events.object.ObjectCommand.IdleTick;
import io.cyxcloud.events.topic.RecordKeys;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.events.value.CommandId;
import io.cyxcloud.placement.api.MetadataUnavailableException;
import io.cyxcloud.placement.clock.core.PartitionClock;
import io.cyxcloud.runtime.config.CyxConfig;
import io.cyxcloud.runtime.context.ProcessContext;
import io.cyxcloud.runtime.error.OperatorException;
import java.io.PrintWriter;
import java.time.Instant;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** Confirms a jump of the brokers' clock that log time has not followed. */
@Command(
        name = "confirm-clock",
        description = "Confirm that the brokers' clock is right, and set log time to it.",
        footer = {
            "Use it when 'cyxcloud status' reports a clock jump that is real, for example after"
                    + " the cluster was stopped for weeks. This machine's clock must agree with the"
                    + " brokers'.",
            "After a forward jump, history, lifecycles and Object Lock retention expire as if"
                    + " that time had passed. This cannot be undone."
        })
@SuppressWarnings("NullAway.Init") // picocli sets the fields
public final class ClockCommand implements Callable<Integer> {
    private static final byte[] KEY = RecordKeys.ofText("time");

    @Spec private CommandSpec spec;

    @Mixin private BrokerOptions broker;

    @Override
    public Integer call() throws InterruptedException {
        CyxConfig config = broker.awaitCluster("clock");
        try (ProcessContext context = ProcessContext.connect(config, false, _ -> {})) {
            EventLog log = context.foregroundLog();
            int partitions = log.partitionCount(Topics.OBJECT_COMMANDS);
            // Each partition's leader has its own clock. Check all before confirming any.
            for (int partition = 0; partition < partitions; partition++) {
                requireAgreement(log, partition);
            }
            long nowMs = System.currentTimeMillis();
            int confirmed =
                    context.metadata(config).appendToAll(new ConfirmTime(newId(), nowMs)).size();
            PrintWriter out = spec.commandLine().getOut();
            out.printf(
                    "Confirmed %s as the time of %d object partitions.%n",
                    Instant.ofEpochMilli(nowMs), confirmed);
            out.flush();
            return 0;
        } catch (ExecutionException | LogUnavailableException | MetadataUnavailableException e) {
            throw new OperatorException(
                    "Could not confirm the time; run the command again: " + e.getMessage(), e);
        }
    }

    private static void requireAgreement(EventLog log, int partition)
            throws InterruptedException, ExecutionException {
        LogPosition at =
                log.append(Topics.OBJECT_COMMANDS, partition, KEY, new IdleTick(newId())).get();
        long stampMs = log.times().find(Topics.OBJECT_COMMANDS, at).orElseThrow();
        long nowMs = System.currentTimeMillis();
        if (!PartitionClock.agree(nowMs, stampMs)) {
            throw new OperatorException(
                    "Nothing was confirmed: the leader of %s/%d has %s, but this machine has %s. Correct the wrong clock first."
                            .formatted(
                                    Topics.OBJECT_COMMANDS,
                                    partition,
                                    Instant.ofEpochMilli(stampMs),
                                    Instant.ofEpochMilli(nowMs)));
        }
    }

    private static CommandId newId() {
        return new CommandId(UUID.randomUUID());
    }
}
