package io.cyxcloud.events.checkpoint;

import io.cyxcloud.events.integrity.Alert;
import io.cyxcloud.events.integrity.AlertKind;
import java.util.ArrayList;
import java.util.List;

/** Records of {@code cyx.checkpoints}. Times are Unix ms on the leader's clock. Immutable. */
public sealed interface CheckpointEvent {
    /**
     * Asks the leader for a checkpoint of everything that was acknowledged before this record.
     *
     * @param truncate whether to truncate the log behind it regardless of the retention window
     */
    record CheckpointRequested(boolean truncate) implements CheckpointEvent {}

    /**
     * Asks the owners of partitions for their images. The next request or stage withdraws it.
     *
     * @param parent the checkpoint whose images are continued; 0 for none
     * @param mode what happens to the parent's files
     */
    record ImagesRequested(
            String log, long checkpoint, long parent, String mode, List<ImageCut> cuts)
            implements CheckpointEvent {
        public ImagesRequested {
            cuts = List.copyOf(cuts);
        }
    }

    /** An owner has written and verified an image, which a backup file describes. */
    record ImageWritten(String log, long checkpoint, ImageCut cut, String file)
            implements CheckpointEvent {}

    /**
     * The leader's status. The next leader continues from the last one.
     *
     * @param activity the work in progress, for operators; empty if there is none
     * @param requestsDoneBefore the requests before this offset of the topic are complete
     * @param recoveryPointMs all changes before this time are on the disks; 0 if none are
     * @param changedMs when the leader last found a change that it did not cause itself
     * @param checkpointNumber the newest verified checkpoint; 0 if there is none
     * @param checkpointMs when that checkpoint began; 0 if there is none
     * @param logBytes the size of the truncated topics, per replica
     * @param logBytesMax the value of {@code log.retentionSize}
     * @param purgedBeforeMs objects removed before this time are in no record or backup file
     * @param failure why the last attempt failed; empty if it succeeded
     * @param failingSinceMs the first of the consecutive failures; 0 if there is none
     * @param scrubbedMs the shared files that were due before this time have been read; 0 if
     *     unknown
     * @param uncoveredBytes the growth of the log that this leader has seen since the newest
     *     checkpoint began
     */
    record CheckpointStatus(
            long atMs,
            String activity,
            long requestsDoneBefore,
            long recoveryPointMs,
            long changedMs,
            long checkpointNumber,
            long checkpointMs,
            long checkpointBytes,
            long logBytes,
            long logBytesMax,
            long purgedBeforeMs,
            String failure,
            long failingSinceMs,
            long scrubbedMs,
            long uncoveredBytes)
            implements CheckpointEvent {
        /** The status of a log that never had a leader. */
        public static final CheckpointStatus NONE =
                new CheckpointStatus(0, "", 0, 0, 0, 0, 0, 0, 0, 0, 0, "", 0, 0, 0);

        /** Outlasts the restart of a disk or a broker. */
        private static final long FAILING_MS_MAX = 5 * 60_000;

        /** A leader reports at least every five minutes, except during a long operation. */
        private static final long SILENCE_MS_MAX = 60 * 60_000;

        /** A busy log grows this much during the shortest of checkpoints. */
        private static final long ALLOWANCE_BYTES_MIN = 1L << 30;

        /**
         * Returns whether only the times and the position in this topic differ from an earlier
         * status.
         */
        public boolean repeats(CheckpointStatus earlier) {
            return (recoveryPointMs == 0) == (earlier.recoveryPointMs == 0)
                    && earlier.equals(
                            new CheckpointStatus(
                                    earlier.atMs,
                                    activity,
                                    earlier.requestsDoneBefore,
                                    earlier.recoveryPointMs,
                                    changedMs,
                                    checkpointNumber,
                                    checkpointMs,
                                    checkpointBytes,
                                    logBytes,
                                    logBytesMax,
                                    purgedBeforeMs,
                                    failure,
                                    failingSinceMs,
                                    earlier.scrubbedMs,
                                    uncoveredBytes));
        }

        /** Returns the growth that is normal. A checkpoint is due after a quarter of it. */
        public long uncoveredBytesMax() {
            return Math.max(logBytesMax, ALLOWANCE_BYTES_MIN);
        }

        /** Returns how far checkpoints are behind; 0 while they keep up. */
        public long overdueBytes() {
            return Math.max(0, uncoveredBytes - uncoveredBytesMax());
        }

        /** Returns whether a leader reports, and its last attempts succeeded. */
        public boolean isWorking(long nowMs) {
            return failure.isEmpty() && Math.abs(nowMs - atMs) < SILENCE_MS_MAX;
        }

        /** Returns the conditions that need an operator. */
        public List<Alert> alerts(long nowMs) {
            List<String> messages = new ArrayList<>();
            if (failingSinceMs > 0 && atMs - failingSinceMs >= FAILING_MS_MAX) {
                messages.add("the log is not being backed up or truncated: " + failure);
            } else if (atMs > 0 && nowMs - atMs >= SILENCE_MS_MAX) {
                messages.add(
                        "no metadata instance has checked the log's backup for an hour: check"
                                + " log.checkpoints and the instances' logs");
            }
            return messages.stream()
                    .map(message -> new Alert(AlertKind.CHECKPOINTS_FAILING, false, message))
                    .toList();
        }
    }
}
