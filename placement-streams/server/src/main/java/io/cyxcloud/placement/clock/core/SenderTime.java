package io.cyxcloud.placement.clock.core;

import io.cyxcloud.events.object.ObjectCommand;
import io.cyxcloud.events.object.ObjectCommand.CommitObject;
import io.cyxcloud.events.object.ObjectCommand.CompleteUpload;
import io.cyxcloud.events.object.ObjectCommand.DeleteObject;
import io.cyxcloud.events.object.ObjectCommand.StartUpload;
import io.cyxcloud.events.object.WriteCondition;

/**
 * Corrects the timestamp in a command whose sender's clock is far behind.
 *
 * <p>Lifecycle rules and default retention count from the gateway's timestamp on a version, delete
 * marker or upload. A gateway whose clock is a year behind would write versions that expire
 * immediately and whose retention has already ended. A clock that is ahead only keeps data longer,
 * so it is not corrected. Neither is an import, whose time is old on purpose.
 */
public final class SenderTime {
    private SenderTime() {}

    /**
     * Returns the command, with {@code logMs} as its time if its own is more than {@link
     * PartitionClock#STEP_MS_MAX} earlier.
     *
     * @param logMs Unix ms
     */
    public static ObjectCommand correct(ObjectCommand command, long logMs) {
        long oldestMs = logMs - PartitionClock.STEP_MS_MAX;
        return switch (command) {
            case CommitObject c when c.condition() instanceof WriteCondition.Imported -> c;
            case CompleteUpload c when c.condition() instanceof WriteCondition.Imported -> c;
            case DeleteObject c when c.condition() instanceof WriteCondition.Imported -> c;

            case CommitObject c when c.version().modifiedMs() < oldestMs ->
                    c.withVersion(c.version().withModifiedMs(logMs));
            case StartUpload c when c.atMs() < oldestMs ->
                    new StartUpload(
                            c.commandId(),
                            c.bucket(),
                            c.key(),
                            c.upload(),
                            c.template(),
                            logMs,
                            c.origin());
            case CompleteUpload c when c.atMs() < oldestMs ->
                    new CompleteUpload(
                            c.commandId(),
                            c.bucket(),
                            c.key(),
                            c.upload(),
                            c.version(),
                            c.parts(),
                            c.condition(),
                            logMs,
                            c.checksum(),
                            c.origin(),
                            c.listedChecksums());
            // Deleting a named version keeps its time: both clocks must agree that a lock has
            // ended.
            case DeleteObject c when c.version() == null && c.atMs() < oldestMs ->
                    new DeleteObject(
                            c.commandId(),
                            c.bucket(),
                            c.key(),
                            c.condition(),
                            logMs,
                            null,
                            c.bypassGovernance(),
                            c.isRestore(),
                            c.origin());
            default -> command;
        };
    }
}
