package io.cyxcloud.placement.client.routing;

import io.cyxcloud.events.bucket.BucketCommand;
import io.cyxcloud.events.identity.IdentityCommand;
import io.cyxcloud.events.identity.IdentityReply;
import io.cyxcloud.events.log.LogPosition;
import io.cyxcloud.events.log.LogUnavailableException;
import io.cyxcloud.events.object.ObjectCommand;
import io.cyxcloud.events.topic.RecordKeys;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.events.value.CommandId;
import io.cyxcloud.placement.api.CommandLog;
import io.cyxcloud.placement.api.MetadataUnavailableException;
import io.cyxcloud.placement.api.query.BucketReply;
import io.cyxcloud.placement.api.query.MetadataQuery.FindBucketOutcome;
import io.cyxcloud.placement.api.query.MetadataQuery.FindIdentityOutcome;
import io.cyxcloud.placement.api.query.MetadataQuery.FindObjectOutcome;
import io.cyxcloud.placement.api.query.MetadataQuery.FindObjectOutcomes;
import io.cyxcloud.placement.api.query.MetadataResponse.BucketOutcomeResponse;
import io.cyxcloud.placement.api.query.MetadataResponse.IdentityOutcomeResponse;
import io.cyxcloud.placement.api.query.MetadataResponse.ObjectOutcomeResponse;
import io.cyxcloud.placement.api.query.MetadataResponse.ObjectOutcomesResponse;
import io.cyxcloud.placement.api.query.ObjectReply;
import io.cyxcloud.placement.api.query.ObjectReply.ObjectRejected;
import io.cyxcloud.placement.api.query.Rejection;
import io.cyxcloud.placement.api.row.LayoutRow;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * Appends a command and queries the partition's owner for its outcome. A failed append is never
 * retried, because it may have succeeded and the command could then take effect twice. A command
 * that a paused or wrong partition rejected had no effect, and is appended again. Thread-safe.
 */
public final class CommandExecutor {
    /** A command of a batch. Its reply is cancelled if the batch's query does not return it. */
    private record Sent(
            ObjectCommand.ForKey command,
            CompletableFuture<LogPosition> position,
            CompletableFuture<ObjectReply> reply) {}

    private final CommandLog log;
    private final RetryingQueryClient client;
    private final Partitions partitions;

    public CommandExecutor(CommandLog log, RetryingQueryClient client, Partitions partitions) {
        this.partitions = partitions;
        this.log = log;
        this.client = client;
    }

    public BucketReply execute(BucketCommand command, Deadline deadline) {
        LogPosition at =
                await(
                        log.append(
                                Topics.BUCKET_COMMANDS,
                                0, // the topic has one partition
                                RecordKeys.ofText(command.name()),
                                command),
                        deadline);
        BucketReply reply =
                client.query(
                                new FindBucketOutcome(
                                        at.offset(), command.commandId(), command.name()),
                                BucketOutcomeResponse.class,
                                deadline)
                        .reply();
        if (reply instanceof BucketReply.BucketRejected rejected) {
            failIfRecovered(rejected.reason());
        }
        return reply;
    }

    public IdentityReply execute(IdentityCommand command, Deadline deadline) {
        LogPosition at =
                await(
                        log.append(
                                Topics.IDENTITY_COMMANDS,
                                0, // the topic has one partition
                                RecordKeys.ofText(command.subject()),
                                command),
                        deadline);
        return client.query(
                        new FindIdentityOutcome(at.offset(), command.commandId()),
                        IdentityOutcomeResponse.class,
                        deadline)
                .reply();
    }

    public ObjectReply execute(ObjectCommand.ForKey command, Deadline deadline) {
        byte[] recordKey = RecordKeys.ofObject(command.bucket(), command.key());
        return execute(
                command,
                () -> RecordKeys.partition(recordKey, partitions.objectCount()),
                recordKey,
                command.key(),
                deadline);
    }

    /**
     * Appends up to {@link FindObjectOutcomes#COUNT_MAX} commands, and fetches their outcomes with
     * one query for each partition. A command that this leaves open gets its own query, and fails
     * alone. The futures are in the order of the commands, and end by the deadline.
     */
    public List<CompletableFuture<ObjectReply>> executeAll(
            List<? extends ObjectCommand.ForKey> batch, Deadline deadline) {
        int partitionCount = partitions.objectCount();
        Map<Integer, List<Sent>> byPartition = new HashMap<>();
        List<CompletableFuture<ObjectReply>> replies = new ArrayList<>(batch.size());
        for (ObjectCommand.ForKey command : batch) {
            if (deadline.isExpired()) { // Each append can block for seconds.
                replies.add(
                        CompletableFuture.failedFuture(
                                new MetadataUnavailableException(
                                        "the log did not respond in time")));
                continue;
            }
            byte[] recordKey = RecordKeys.ofObject(command.bucket(), command.key());
            int partition = RecordKeys.partition(recordKey, partitionCount);
            var sent =
                    new Sent(
                            command,
                            log.append(Topics.OBJECT_COMMANDS, partition, recordKey, command),
                            new CompletableFuture<>());
            byPartition.computeIfAbsent(partition, _ -> new ArrayList<>()).add(sent);
            replies.add(finalReply(sent, deadline));
        }
        byPartition.forEach((partition, sent) -> {
            var _ =
                    client.start(() -> outcomes(partition, sent, deadline))
                            .whenComplete((known, _) -> {
                                for (int i = 0; i < sent.size(); i++) {
                                    if (known != null && i < known.size()) {
                                        sent.get(i).reply.complete(known.get(i));
                                    } else {
                                        sent.get(i).reply.cancel(false);
                                    }
                                }
                            });
        });
        return replies;
    }

    private CompletableFuture<ObjectReply> finalReply(Sent sent, Deadline deadline) {
        ObjectCommand.ForKey command = sent.command;
        Supplier<ObjectReply> alone =
                () -> outcome(command, command.key(), await(sent.position, deadline), deadline);
        return sent.reply
                .exceptionallyCompose(_ -> client.start(alone))
                .thenCompose(reply ->
                        mustRepeat(reply)
                                ? client.start(() -> execute(command, deadline))
                                : CompletableFuture.completedFuture(reply));
    }

    private List<ObjectReply> outcomes(int partition, List<Sent> sent, Deadline deadline) {
        var query =
                new FindObjectOutcomes(
                        partition,
                        sent.stream().map(one -> await(one.position, deadline).offset()).toList(),
                        sent.stream().map(one -> one.command.commandId()).toList());
        return client.query(query, ObjectOutcomesResponse.class, deadline).replies();
    }

    /** Executes a bucket-wide command, such as a fence, on one object partition. */
    public ObjectReply execute(ObjectCommand.ForBucket command, int partition, Deadline deadline) {
        return execute(
                command, () -> partition, RecordKeys.ofBucket(command.bucket()), "", deadline);
    }

    /** Executes a repeatable command on every object partition. */
    public List<ObjectReply> executeInAll(ObjectCommand.ForBucket command, Deadline deadline) {
        return partitions.inAll(deadline, partition -> execute(command, partition, deadline));
    }

    /** Appends an idle tick to an object partition. Later reads wait until it is applied. */
    public void tick(int partition, Deadline deadline) {
        var tick = new ObjectCommand.IdleTick(new CommandId(UUID.randomUUID()));
        var _ =
                await(
                        log.append(
                                Topics.OBJECT_COMMANDS, partition, RecordKeys.ofText("tick"), tick),
                        deadline);
    }

    /** See {@link io.cyxcloud.placement.api.Metadata#appendToAll}. */
    public List<Long> appendToAll(ObjectCommand command, Deadline deadline) {
        byte[] key = RecordKeys.ofText("all");
        while (true) {
            LayoutRow before = partitions.awaitWritable(0, deadline);
            var appends =
                    IntStream.range(0, before.count())
                            .mapToObj(to -> log.append(Topics.OBJECT_COMMANDS, to, key, command))
                            .toList();
            var offsets = appends.stream().map(append -> await(append, deadline).offset()).toList();
            // Every pause raises the base, so an equal one proves that there was none.
            if (partitions.awaitWritable(0, deadline).offsetBase() == before.offsetBase()) {
                return offsets;
            }
        }
    }

    /**
     * Returns the log timestamp of an object command in Unix ms, or empty if there is no command at
     * the position.
     */
    public OptionalLong timeMs(LogPosition position) {
        try {
            return log.timeMs(Topics.OBJECT_COMMANDS, position);
        } catch (LogUnavailableException e) {
            throw new MetadataUnavailableException(String.valueOf(e.getMessage()), e);
        }
    }

    public Partitions partitions() {
        return partitions;
    }

    private ObjectReply execute(
            ObjectCommand.ForBucket command,
            IntSupplier route,
            byte[] recordKey,
            String key,
            Deadline deadline) {
        while (true) {
            int partition = route.getAsInt();
            LogPosition at =
                    await(
                            log.append(Topics.OBJECT_COMMANDS, partition, recordKey, command),
                            deadline);
            ObjectReply reply = outcome(command, key, at, deadline);
            if (!mustRepeat(reply)) {
                return reply;
            }
            deadline.sleep(Partitions.POLL);
            // Polling with the command itself would fill the log with inline bodies.
            var _ = partitions.awaitWritable(partition, deadline);
        }
    }

    private static boolean mustRepeat(ObjectReply reply) {
        if (!(reply instanceof ObjectRejected rejected)) {
            return false;
        }
        failIfRecovered(rejected.reason());
        return rejected.reason() == Rejection.WRITES_PAUSED
                || rejected.reason() == Rejection.WRONG_PARTITION;
    }

    private static void failIfRecovered(Rejection reason) {
        if (reason == Rejection.LOG_RECOVERED) {
            throw new MetadataUnavailableException(
                    "the log was recovered after this operation began. If a retry fails too, restart this process");
        }
    }

    private ObjectReply outcome(
            ObjectCommand.ForBucket command, String key, LogPosition at, Deadline deadline) {
        return client.query(
                        new FindObjectOutcome(
                                at.partition(),
                                at.offset(),
                                command.commandId(),
                                command.bucket(),
                                key),
                        ObjectOutcomeResponse.class,
                        deadline)
                .reply();
    }

    private static LogPosition await(CompletableFuture<LogPosition> append, Deadline deadline) {
        return deadline.await(append);
    }
}
