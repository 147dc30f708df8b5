package io.cyxcloud.kafka.broker;

import io.cyxcloud.events.file.DurableFiles;
import io.cyxcloud.events.log.KafkaFields;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import kafka.cluster.Partition;
import kafka.server.ReplicaManager;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.apache.kafka.common.requests.DeleteRecordsRequest;
import org.apache.kafka.storage.internals.log.LogFileUtils;
import org.apache.kafka.storage.internals.log.UnifiedLog;

/**
 * Lets a restore choose the first offset of a partition that has never had a record. It asks to
 * delete the records before the <i>negated</i> offset, which Kafka itself rejects. The request thus
 * needs the permission to delete, and no truncation can be mistaken for it.
 *
 * <p>Only the leader skips. Its followers find themselves before its start and discard their empty
 * logs, as after any truncation, and Kafka responds once they have. Blocking and thread-safe.
 */
final class OffsetSkip {
    private OffsetSkip() {}

    /** Carries out a skip, and returns the offset of the deletion that Kafka must handle. */
    static long apply(ReplicaManager replicas, TopicPartition name, long requested) {
        if (requested >= DeleteRecordsRequest.HIGH_WATERMARK || requested == Long.MIN_VALUE) {
            return requested;
        }
        // The partition must not become a follower meanwhile.
        synchronized (KafkaFields.read(ReplicaManager.class, "replicaStateChangeLock", replicas)) {
            var log = replicas.onlinePartition(name).flatMap(Partition::leaderLogIfLocal);
            return log.isDefined() && skip(log.get(), -requested) ? -requested : requested;
        }
    }

    /** Returns whether the log now starts at the offset, so that a request can be repeated. */
    private static boolean skip(UnifiedLog log, long offset) {
        synchronized (KafkaFields.read(UnifiedLog.class, "lock", log)) {
            if (log.logEndOffset() == 0 && log.config().delete) {
                replaceEmptySegment(log, offset);
                log.truncateFullyAndStartAt(offset, Optional.empty());
            }
            return log.logStartOffset() == offset;
        }
    }

    /**
     * Prepares the files of an unused log for a new start. Kafka would create the new segment
     * first, and not sync it. After a crash, two segments or a commit mark without its segment
     * would look like lost records.
     */
    static void replaceEmptySegment(UnifiedLog log, long offset) {
        Path next = LogFileUtils.logFile(log.dir(), offset).toPath();
        if (log.logEndOffset() > 0 || Files.exists(next)) {
            return;
        }
        try {
            log.activeSegment().changeFileSuffixes("", LogFileUtils.DELETED_FILE_SUFFIX);
            DurableFiles.sync(log.dir().toPath());
            Files.createFile(next);
            DurableFiles.sync(log.dir().toPath());
        } catch (IOException e) {
            String reason = "cannot create " + next;
            log.logDirFailureChannel().maybeAddOfflineLogDir(log.parentDir(), reason, e);
            throw new KafkaStorageException(reason, e);
        }
    }
}
