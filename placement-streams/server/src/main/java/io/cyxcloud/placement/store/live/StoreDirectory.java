package io.cyxcloud.placement.store.live;

import io.cyxcloud.events.file.DurableFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.streams.state.internals.OffsetCheckpoint;

/**
 * The files of one partition of a store. {@link StoreSlot} coordinates the threads that use them.
 *
 * <pre>
 * stores/STORE-PARTITION/SNAPSHOT       describes the snapshot; replaced atomically
 * stores/STORE-PARTITION/snapshot-ID/   its RocksDB files, which never change
 * stores/STORE-PARTITION/live/          the open store; never used again after it closes
 * APPLICATION/TASK/.checkpoint          the position, for the task assignor of Kafka Streams
 * </pre>
 *
 * <p>The rows are outside the task's directory, which Kafka Streams wipes after an unclean stop.
 *
 * @param root the directory {@code stores/STORE-PARTITION}
 * @param tasks the directory {@code APPLICATION}
 */
record StoreDirectory(Path root, Path tasks, TopicPartition changelog) {
    private static final String POINTER = "SNAPSHOT";
    private static final String STREAMS_CHECKPOINT = ".checkpoint";

    /** Kafka Streams ignores the checkpoint file of an otherwise empty directory. */
    private static final String STREAMS_PLACEHOLDER = "store";

    Path live() {
        return root.resolve("live");
    }

    /** Returns the path for a new directory, which is garbage until it is published. */
    Path newSnapshot() {
        return root.resolve("snapshot-" + UUID.randomUUID());
    }

    /**
     * Returns the current snapshot; empty if there is none, or it is damaged or of another format.
     */
    Optional<Snapshot> snapshot() throws IOException {
        return Snapshot.decode(description());
    }

    /** Returns whether the snapshot is that of an older or newer version. */
    boolean hasOtherFormat() throws IOException {
        return Snapshot.hasOtherFormat(description());
    }

    private String description() throws IOException {
        try {
            return new String(Files.readAllBytes(root.resolve(POINTER)), StandardCharsets.UTF_8);
        } catch (NoSuchFileException e) {
            return "";
        }
    }

    /** Makes a finished directory the durable snapshot, and deletes the previous one. */
    void publish(Snapshot snapshot) throws IOException {
        Optional<Snapshot> previous = snapshot();
        DurableFiles.sync(root.resolve(snapshot.directory()));
        DurableFiles.sync(root);
        DurableFiles.replace(root.resolve(POINTER), snapshot.encode());
        if (previous.isPresent()) {
            delete(root.resolve(previous.get().directory()));
        }
    }

    /** Gives the live directory a snapshot's content. RocksDB never modifies the files it finds. */
    void linkLive(Snapshot snapshot) throws IOException {
        Path source = root.resolve(snapshot.directory());
        if (!Files.exists(source.resolve("CURRENT"))) {
            // RocksDB would create an empty store.
            throw new NoSuchFileException(source.resolve("CURRENT").toString());
        }
        Files.createDirectory(live());
        for (Path file : list(source)) {
            Files.createLink(live().resolve(file.getFileName()), file);
        }
    }

    /** Creates the directory, and deletes everything in it that is not the snapshot. */
    void deleteLeftovers(boolean keepsLive) throws IOException {
        DurableFiles.createDirectories(root);
        Path pointer = root.resolve(POINTER);
        // Every format names the snapshot's directory as one of its words.
        String text = description();
        List<String> kept = Snapshot.isIntact(text) ? List.of(text.split(" ")) : List.of();
        for (Path entry : list(root)) {
            if (!entry.equals(pointer)
                    && !kept.contains(String.valueOf(entry.getFileName()))
                    && !(keepsLive && entry.equals(live()))) {
                delete(entry);
            }
        }
    }

    /** Deletes all files durably. The store must be closed. */
    void deleteAll() throws IOException {
        if (!Files.exists(root)) {
            return;
        }
        Optional<Snapshot> snapshot = snapshot();
        if (snapshot.isPresent()) {
            Path task = tasks.resolve(snapshot.get().task());
            Files.deleteIfExists(task.resolve(STREAMS_PLACEHOLDER));
            Files.deleteIfExists(task.resolve(STREAMS_CHECKPOINT));
        }
        Files.deleteIfExists(root.resolve(POINTER));
        DurableFiles.sync(root); // No description may outlive a part of its snapshot.
        delete(root);
        DurableFiles.syncParent(root);
    }

    /**
     * Reports a position to Kafka Streams, which prefers the instance with the smallest lag. It has
     * no effect on which records are restored.
     */
    void announce(String task, ChangelogPosition position) throws IOException {
        Path directory = Files.createDirectories(tasks.resolve(task));
        long last = position.next() == 0 ? OffsetCheckpoint.OFFSET_UNKNOWN : position.next() - 1;
        // OffsetCheckpoint would sync the file, which is deleted at the next start.
        Path staged =
                Files.writeString(
                        directory.resolve(STREAMS_CHECKPOINT + ".part"),
                        "0\n1\n"
                                + changelog.topic()
                                + " "
                                + changelog.partition()
                                + " "
                                + last
                                + "\n");
        Files.move(staged, directory.resolve(STREAMS_CHECKPOINT), StandardCopyOption.ATOMIC_MOVE);
        Files.createDirectories(directory.resolve(STREAMS_PLACEHOLDER));
    }

    /**
     * Deletes the reported positions. They have no checksum, and a malformed one stops Kafka
     * Streams.
     */
    static void forgetAnnounced(Path tasks) throws IOException {
        if (Files.exists(tasks)) {
            for (Path task : list(tasks)) {
                if (Files.isDirectory(task)) {
                    Files.deleteIfExists(task.resolve(STREAMS_CHECKPOINT));
                }
            }
        }
    }

    static List<Path> list(Path directory) throws IOException {
        try (Stream<Path> entries = Files.list(directory)) {
            return entries.toList();
        }
    }

    /** Deletes a file or a directory tree, if it exists. */
    static void delete(Path path) throws IOException {
        Utils.delete(path.toFile());
    }
}
