package io.cyxcloud.kafka.recovery;

import io.cyxcloud.kafka.broker.MetadataReplay;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.apache.kafka.common.record.ControlRecordType;
import org.apache.kafka.common.record.RecordBatch;
import org.apache.kafka.raft.ElectionState;
import org.apache.kafka.raft.FileQuorumStateStore;
import org.apache.kafka.server.common.KRaftVersion;

/** The snapshots and the election state beside the controller's log. Blocking and thread-safe. */
record ControllerFiles(Path directory) {
    private static final Pattern SNAPSHOT = Pattern.compile("00\\d{18}-\\d{10}\\.checkpoint");

    /** Returns the offset at which the newest intact snapshot ends, or 0. */
    long snapshotEnd() throws IOException {
        return newestSnapshot().map(ControllerFiles::endOf).orElse(0L);
    }

    /** Returns the snapshots that Kafka could not load. */
    List<Path> damagedSnapshots() throws IOException {
        List<Path> damaged = new ArrayList<>();
        List<Path> all = new ArrayList<>(snapshots());
        all.add(directory.resolveSibling("bootstrap.checkpoint"));
        for (Path file : all) {
            if (Files.exists(file) && !readSnapshot(file, _ -> {})) {
                damaged.add(file);
            }
        }
        return damaged;
    }

    /** Returns the last vote; empty if its file is missing or malformed. */
    Optional<ElectionState> election() {
        try {
            return store().readElectionState();
        } catch (RuntimeException e) {
            return Optional.empty();
        }
    }

    /** Moves to an epoch in which the replica has not voted, so that it cannot vote twice. */
    void enterEpoch(int epoch) {
        store().writeElectionState(
                        ElectionState.withUnknownLeader(epoch, Set.of()),
                        KRaftVersion.KRAFT_VERSION_1);
    }

    /** Folds the newest snapshot and the log after it, which must be intact. */
    MetadataReplay replay(PartitionScan unread) throws IOException {
        MetadataReplay replay = new MetadataReplay();
        Optional<Path> snapshot = newestSnapshot();
        if (snapshot.isPresent()) {
            var _ = readSnapshot(snapshot.get(), replay::add);
        }
        long from = snapshot.map(ControllerFiles::endOf).orElse(0L);
        var _ =
                unread.read(
                        from,
                        batch -> {
                            if (batch.baseOffset() >= from) {
                                replay.add(batch);
                            }
                            return true;
                        });
        return replay;
    }

    private FileQuorumStateStore store() {
        return new FileQuorumStateStore(
                directory.resolve(FileQuorumStateStore.DEFAULT_FILE_NAME).toFile());
    }

    private List<Path> snapshots() throws IOException {
        return PartitionScan.names(directory).stream()
                .filter(SNAPSHOT.asMatchPredicate())
                .map(directory::resolve)
                .toList();
    }

    private Optional<Path> newestSnapshot() throws IOException {
        for (Path file : snapshots().reversed()) {
            if (readSnapshot(file, _ -> {})) {
                return Optional.of(file);
            }
        }
        return Optional.empty();
    }

    private static long endOf(Path snapshot) {
        return Long.parseLong(String.valueOf(snapshot.getFileName()).substring(0, 20));
    }

    /** Returns whether every batch is intact, up to the footer. */
    private static boolean readSnapshot(Path path, Consumer<RecordBatch> visitor)
            throws IOException {
        try (BatchFile file = new BatchFile(path)) {
            long position = 0;
            for (RecordBatch batch = file.batchAt(0);
                    batch != null && batch.baseOffset() >= 0;
                    batch = file.batchAt(position)) {
                visitor.accept(batch);
                position += batch.sizeInBytes();
                if (position == file.sizeBytes()) {
                    return batch.isControlBatch()
                            && ControlRecordType.parse(batch.iterator().next().key())
                                    == ControlRecordType.SNAPSHOT_FOOTER;
                }
            }
            return false;
        }
    }
}
