package io.cyxcloud.placement.bucket.core;

import io.cyxcloud.events.bucket.BucketCommand.SaveJob;
import io.cyxcloud.events.bucket.BucketEvent;
import io.cyxcloud.events.bucket.BucketEvent.JobChanged;
import io.cyxcloud.events.job.JobRow;
import io.cyxcloud.events.job.JobState;
import io.cyxcloud.events.value.SystemBucket;
import io.cyxcloud.placement.api.query.BucketReply;
import io.cyxcloud.placement.api.query.BucketReply.BucketDone;
import io.cyxcloud.placement.api.query.BucketReply.BucketRejected;
import io.cyxcloud.placement.api.query.Rejection;
import io.cyxcloud.placement.api.row.BucketRow;
import io.cyxcloud.placement.runtime.core.Decision;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Decides the commands of jobs. Each one is conditional on the revision that its sender has read. A
 * worker that has lost its job therefore cannot change it, however long its command was delayed.
 */
public final class JobDecider {
    private JobDecider() {}

    /**
     * Decides one command. If it is accepted, its row replaces the current one.
     *
     * @param named the bucket with the command's name; null if there is none
     * @param current the job with the command's id; null if there is none
     */
    public static Decision<BucketEvent, BucketReply> decide(
            @Nullable BucketRow named, @Nullable JobRow current, SaveJob command) {
        BucketRow bucket = command.name().equals(SystemBucket.NAME) ? BucketRow.SYSTEM : named;
        JobRow next = command.job();
        if (bucket == null || (next != null && !next.spec().bucket().equals(bucket.bucket()))) {
            return rejected(Rejection.NO_SUCH_BUCKET, "its bucket was deleted");
        }
        if (Objects.equals(current, next)) {
            return Decision.reply(new BucketDone(bucket));
        }
        if (!Objects.equals(
                command.expectedRevision(), current == null ? null : current.revision())) {
            return rejected(Rejection.PRECONDITION_FAILED, "another command has changed it");
        }
        if (next != null && !isValid(current, next, command)) {
            return rejected(Rejection.INVALID_ARGUMENT, "its id, revision or epoch is invalid");
        }
        if (current != null
                && next != null
                && current.state() == next.state()
                && current.spec().equals(next.spec())
                && current.secret().equals(next.secret())) {
            return Decision.reply(new BucketDone(bucket));
        }
        if (Objects.requireNonNull(next == null ? current : next).spec().isShare()) {
            // These jobs come and go with the load, and events are kept forever.
            return Decision.reply(new BucketDone(bucket));
        }
        JobState state = next == null ? null : next.state();
        return Decision.of(
                new BucketDone(bucket),
                new JobChanged(command.commandId(), command.name(), command.id(), state));
    }

    private static boolean isValid(@Nullable JobRow current, JobRow next, SaveJob command) {
        return next.id().equals(command.id())
                && (next.id() + "/").startsWith(next.spec().kind().id(command.name()) + "/")
                && next.revision().equals(command.commandId())
                && (current == null || next.lease().epoch() >= current.lease().epoch());
    }

    private static Decision<BucketEvent, BucketReply> rejected(Rejection reason, String detail) {
        return Decision.reply(new BucketRejected(reason, detail));
    }
}
