package io.cyxcloud.placement.client;

import io.cyxcloud.events.bucket.BucketCommand.CancelBucketDeletion;
import io.cyxcloud.events.object.ObjectCommand.ForKey;
import io.cyxcloud.events.object.ObjectCommand.UnfenceBucket;
import io.cyxcloud.events.value.CommandId;
import io.cyxcloud.events.value.DeletionId;
import io.cyxcloud.placement.api.query.MetadataQuery.FindObject;
import io.cyxcloud.placement.api.query.MetadataResponse.ObjectResponse;
import io.cyxcloud.placement.api.query.ObjectReply;
import io.cyxcloud.placement.api.query.ObjectReply.ObjectRejected;
import io.cyxcloud.placement.api.query.Rejection;
import io.cyxcloud.placement.api.row.BucketRow;
import io.cyxcloud.placement.api.row.BucketState.BucketActive;
import io.cyxcloud.placement.api.row.BucketState.BucketDeleting;
import io.cyxcloud.placement.client.routing.CommandExecutor;
import io.cyxcloud.placement.client.routing.Deadline;
import io.cyxcloud.placement.client.routing.Partitions;
import io.cyxcloud.placement.client.routing.RetryingQueryClient;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;

/**
 * Executes object commands and handles fenced buckets. A fenced bucket may be deleted, about to be
 * deleted, or left fenced by an abandoned deletion. Thread-safe.
 */
final class FenceAwareWrites {
    /**
     * A deletion normally takes milliseconds. After this timeout, its client is assumed to have
     * died.
     */
    static final Duration DELETION_TIMEOUT = Duration.ofSeconds(10);

    private static final Duration RETRY_BACKOFF = Duration.ofMillis(50);

    private final RetryingQueryClient client;
    private final CommandExecutor commands;
    private final BucketDirectory buckets;
    private final Clock clock;

    FenceAwareWrites(
            RetryingQueryClient client,
            CommandExecutor commands,
            BucketDirectory buckets,
            Clock clock) {
        this.client = client;
        this.commands = commands;
        this.buckets = buckets;
        this.clock = clock;
    }

    ObjectReply execute(ForKey first, Deadline deadline) {
        ForKey command = first;
        while (true) {
            ObjectReply reply = commands.execute(command, deadline);
            if (!isFenced(reply)) {
                return reply;
            }
            // Read the fence before the bucket. A deletion that is not current after its fence was
            // seen can never become current, so its fence may be lifted.
            DeletionId fence = fencedBy(command, deadline).orElse(null);
            Optional<BucketRow> current = buckets.successor(command.bucket(), deadline);
            if (current.isEmpty()) {
                return new ObjectRejected(Rejection.NO_SUCH_BUCKET, "the bucket was deleted");
            }
            if (!current.get().bucket().equals(command.bucket())) {
                command = command.withBucket(current.get().bucket());
            } else if (fence != null) {
                int partition =
                        Partitions.of(
                                command.bucket(),
                                command.key(),
                                commands.partitions().objectCount());
                resolveFence(current.get(), fence, partition, deadline);
            }
        }
    }

    /** Executes a batch. Commands that meet a fence start again, each on its own. */
    List<CompletableFuture<ObjectReply>> executeAll(List<ForKey> batch, Deadline deadline) {
        var first = commands.executeAll(batch, deadline).iterator();
        List<CompletableFuture<ObjectReply>> replies = new ArrayList<>(batch.size());
        for (ForKey command : batch) {
            replies.add(
                    first.next()
                            .thenCompose(reply ->
                                    isFenced(reply)
                                            ? client.start(() -> execute(command, deadline))
                                            : CompletableFuture.completedFuture(reply)));
        }
        return replies;
    }

    private static boolean isFenced(ObjectReply reply) {
        return reply instanceof ObjectRejected rejected
                && rejected.reason() == Rejection.BUCKET_FENCED;
    }

    private Optional<DeletionId> fencedBy(ForKey command, Deadline deadline) {
        IntFunction<ObjectResponse> find =
                partition ->
                        client.query(
                                new FindObject(partition, command.bucket(), command.key()),
                                ObjectResponse.class,
                                deadline);
        return Optional.ofNullable(
                commands.partitions().inOwner(command.bucket(), command.key(), find).fencedBy());
    }

    private void resolveFence(BucketRow row, DeletionId fence, int partition, Deadline deadline) {
        switch (row.state()) {
            case BucketActive _ ->
                    commands.execute(
                            new UnfenceBucket(newId(), row.bucket(), fence), partition, deadline);
            case BucketDeleting deleting -> {
                if (clock.millis() - deleting.atMs() > DELETION_TIMEOUT.toMillis()) {
                    commands.execute(
                            new CancelBucketDeletion(
                                    newId(), row.name(), deleting.deletion(), clock.millis()),
                            deadline);
                } else {
                    deadline.sleep(RETRY_BACKOFF);
                }
            }
        }
    }

    private static CommandId newId() {
        return new CommandId(UUID.randomUUID());
    }
}
