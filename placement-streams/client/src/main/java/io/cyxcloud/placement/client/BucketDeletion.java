package io.cyxcloud.placement.client;

import io.cyxcloud.events.bucket.BucketCommand.BeginBucketDeletion;
import io.cyxcloud.events.bucket.BucketCommand.CancelBucketDeletion;
import io.cyxcloud.events.bucket.BucketCommand.FinishBucketDeletion;
import io.cyxcloud.events.object.ObjectCommand.FenceBucket;
import io.cyxcloud.events.object.ObjectCommand.UnfenceBucket;
import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.events.value.CommandId;
import io.cyxcloud.events.value.DeletionId;
import io.cyxcloud.events.value.RequestOrigin;
import io.cyxcloud.placement.api.MetadataUnavailableException;
import io.cyxcloud.placement.api.query.BucketReply;
import io.cyxcloud.placement.api.query.BucketReply.BucketDone;
import io.cyxcloud.placement.api.query.BucketReply.BucketRejected;
import io.cyxcloud.placement.api.query.ObjectReply;
import io.cyxcloud.placement.api.query.ObjectReply.ObjectAccepted;
import io.cyxcloud.placement.api.query.ObjectReply.ObjectRejected;
import io.cyxcloud.placement.api.query.ObjectReply.ObjectWritten;
import io.cyxcloud.placement.api.query.ObjectReply.PartitionFenced;
import io.cyxcloud.placement.api.query.Rejection;
import io.cyxcloud.placement.api.row.DeletedBucket;
import io.cyxcloud.placement.client.routing.CommandExecutor;
import io.cyxcloud.placement.client.routing.Deadline;
import io.cyxcloud.placement.client.routing.Partitions;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.function.IntPredicate;

/**
 * Deletes a bucket by fencing it in every partition, provided that all of them are empty (DESIGN
 * 5.5).
 *
 * <p>No acknowledged object is lost. A partition reports that it is empty and becomes fenced in a
 * single step of its log. An object could only be written if the fence were lifted while the
 * deletion can still finish. A fence is lifted only by a command for the same deletion. That
 * command is sent only after the deletion was cancelled in the bucket's log (here), or after a
 * writer saw the fence and then found that the deletion is no longer current ({@link
 * FenceAwareWrites}). In both cases the deletion can no longer finish. A deletion lifts its fence
 * only where all its fence commands are known to be in the log. A late fence can therefore replace
 * another deletion's fence but never remove it.
 */
final class BucketDeletion {
    private final CommandExecutor commands;
    private final Clock clock;

    BucketDeletion(CommandExecutor commands, Clock clock) {
        this.commands = commands;
        this.clock = clock;
    }

    /** Takes the start of the history window in Unix ms. */
    BucketReply delete(String name, RequestOrigin origin, long historyFromMs, Deadline deadline) {
        DeletionId deletion = new DeletionId(UUID.randomUUID());
        BucketReply started =
                commands.execute(
                        new BeginBucketDeletion(newId(), name, deletion, clock.millis()), deadline);
        return switch (started) {
            case BucketRejected rejected -> rejected;
            case BucketDone(var row) ->
                    decide(name, origin, row.bucket(), deletion, historyFromMs, deadline);
        };
    }

    /**
     * Repeats the last command of a deletion if that has left the history. It is rejected, because
     * the deletion can never be current again, but it forgets the oldest deleted buckets.
     */
    void forget(DeletedBucket bucket, long historyFromMs, Deadline deadline) {
        if (bucket.deletedMs() < historyFromMs) {
            var _ =
                    commands.execute(
                            new FinishBucketDeletion(
                                    newId(),
                                    bucket.row().name(),
                                    bucket.deletion(),
                                    clock.millis(),
                                    historyFromMs,
                                    RequestOrigin.UNKNOWN),
                            deadline);
        }
    }

    private BucketReply decide(
            String name,
            RequestOrigin origin,
            BucketId bucket,
            DeletionId deletion,
            long historyFromMs,
            Deadline deadline) {
        List<FenceResult> fenceResults = fence(bucket, deletion, deadline);
        boolean allResponded =
                !fenceResults.isEmpty() && fenceResults.stream().allMatch(FenceResult::responded);
        boolean empty =
                fenceResults.stream().allMatch(FenceResult::empty)
                        && fenceResults.stream().mapToLong(FenceResult::inheritedCount).sum() == 0;
        if (allResponded && empty) {
            return commands.execute(
                    new FinishBucketDeletion(
                            newId(), name, deletion, clock.millis(), historyFromMs, origin),
                    deadline);
        }
        BucketReply cancelled =
                commands.execute(
                        new CancelBucketDeletion(newId(), name, deletion, clock.millis()),
                        deadline);
        if (cancelled instanceof BucketRejected superseded) {
            return superseded; // the other deletion now owns the fences
        }
        unfence(new UnfenceBucket(newId(), bucket, deletion), fenceResults, deadline);
        if (!allResponded) {
            throw new MetadataUnavailableException(
                    "a partition did not report whether the bucket is empty");
        }
        return new BucketRejected(Rejection.BUCKET_NOT_EMPTY, name);
    }

    /** Returns the results by partition; none if the partition count is unknown. */
    private List<FenceResult> fence(BucketId bucket, DeletionId deletion, Deadline deadline) {
        Partitions partitions = commands.partitions();
        List<FenceResult> results = new ArrayList<>();
        try {
            return partitions.across(
                    () -> deadline,
                    count -> {
                        // The reply to a second fence would hide that the first may still arrive.
                        if (results.stream().allMatch(FenceResult::responded)) {
                            results.clear();
                            results.addAll(
                                    partitions.inEach(
                                            count,
                                            deadline,
                                            p -> fence(bucket, deletion, p, deadline)));
                        }
                        return results;
                    });
        } catch (MetadataUnavailableException e) {
            return List.of();
        }
    }

    /** A partition that is newer than the fences has inherited its parent's. */
    private void unfence(UnfenceBucket command, List<FenceResult> fences, Deadline deadline) {
        IntPredicate isFenced = p -> !fences.isEmpty() && fences.get(p % fences.size()).responded();
        var _ =
                commands.partitions()
                        .inAll(
                                deadline,
                                p ->
                                        isFenced.test(p)
                                                ? commands.execute(command, p, deadline)
                                                : new ObjectAccepted());
    }

    private FenceResult fence(BucketId bucket, DeletionId deletion, int number, Deadline deadline) {
        try {
            ObjectReply reply =
                    commands.execute(new FenceBucket(newId(), bucket, deletion), number, deadline);
            return switch (reply) {
                case PartitionFenced(boolean empty, long inheritedCount) ->
                        new FenceResult(true, empty, inheritedCount);
                case ObjectWritten _, ObjectAccepted _, ObjectRejected _ ->
                        throw new IllegalStateException(
                                "unexpected reply to a fence command: " + reply);
            };
        } catch (MetadataUnavailableException e) {
            return new FenceResult(false, false, 0);
        }
    }

    private static CommandId newId() {
        return new CommandId(UUID.randomUUID());
    }

    private record FenceResult(boolean responded, boolean empty, long inheritedCount) {}
}
