package io.cyxcloud.s3.object;

import io.cyxcloud.events.object.ObjectCommand;
import io.cyxcloud.events.value.VersionName;
import io.cyxcloud.placement.api.query.ObjectReply;
import io.cyxcloud.placement.api.query.ObjectReply.ObjectRejected;
import io.cyxcloud.placement.api.query.Rejection;
import io.cyxcloud.placement.api.row.ObjectRow;
import io.cyxcloud.s3.protocol.core.S3Error;
import io.cyxcloud.s3.protocol.core.S3Exception;
import io.cyxcloud.s3.request.S3Call;
import io.cyxcloud.s3.request.S3ErrorMapper;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * Changes the version that a request names, with a command that depends on what a lookup found. The
 * decider rejects the command if that has changed, and the request then starts again.
 */
public final class VersionUpdate {
    private static final int ATTEMPTS_MAX = 5;

    private VersionUpdate() {}

    /** Creates the command for a version that the sender is authorized for. */
    public interface Attempt {
        ObjectCommand.ForVersion prepare(ObjectRow row) throws IOException;
    }

    /**
     * Executes the command, and returns the version id; null if the bucket was never versioned.
     *
     * @throws S3Exception as a lookup or the command fails; SlowDown if the object keeps changing
     */
    public static @Nullable VersionName run(S3Call call, Attempt attempt) throws IOException {
        for (int i = 0; i < ATTEMPTS_MAX; i++) {
            ObjectCommand.ForVersion command = attempt.prepare(ObjectReads.lookup(call).row());
            ObjectReply reply = call.execute(command);
            if (!(reply instanceof ObjectRejected rejected && isOutdated(rejected.reason()))) {
                return S3ErrorMapper.accepted(reply).name();
            }
        }
        throw changedConcurrently();
    }

    static S3Exception changedConcurrently() {
        return S3Error.SLOW_DOWN.failure("The object was changed concurrently. Try again.");
    }

    private static boolean isOutdated(Rejection reason) {
        return reason == Rejection.PRECONDITION_FAILED || reason == Rejection.IS_DELETE_MARKER;
    }
}
