package io.cyxcloud.backup.checkpoint;

import io.cyxcloud.backup.format.RowCursor;
import io.cyxcloud.backup.format.RowCursor.Change;
import io.cyxcloud.backup.format.RowMerge;
import io.cyxcloud.events.file.DurableFiles;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Sorts a changelog's records by key, keeping the last value of each, with bounded memory. Runs are
 * written to files that have no name, so a crash leaves no rows behind. Not thread-safe.
 */
final class SortedChanges implements AutoCloseable {
    private static final int RUNS_MAX = 64;
    private static final int BUFFER_BYTES = 64 << 10;

    /** The heap overhead of an entry. */
    private static final int ENTRY_BYTES = 112;

    private static final int DELETED = -1;
    private static final int END = -2;

    private final Path directory;
    private final long memoryBytesMax;
    private final NavigableMap<byte[], Change> recent = new TreeMap<>(Arrays::compareUnsigned);
    private final List<FileChannel> runs = new ArrayList<>();
    private long memoryBytes;

    SortedChanges(Path directory, long memoryBytesMax) {
        this.directory = directory;
        this.memoryBytesMax = memoryBytesMax;
    }

    void put(byte[] key, byte @Nullable [] value) {
        Change change = new Change(key, value);
        Change replaced = recent.put(key, change);
        memoryBytes += size(change) - (replaced == null ? 0 : size(replaced));
    }

    /** Returns whether {@link #spill} should be called. */
    boolean isFull() {
        return memoryBytes >= memoryBytesMax;
    }

    /** Moves the changes in memory to a run. */
    void spill() throws IOException {
        List<FileChannel> merged = runs.size() < RUNS_MAX ? List.of() : List.copyOf(runs);
        RowCursor changes = merge(merged);
        DurableFiles.createDirectories(directory);
        FileChannel run =
                FileChannel.open(
                        directory.resolve(UUID.randomUUID() + ".run"),
                        StandardOpenOption.CREATE_NEW,
                        StandardOpenOption.READ,
                        StandardOpenOption.WRITE,
                        StandardOpenOption.DELETE_ON_CLOSE);
        runs.add(run);
        var out =
                new DataOutputStream(
                        new BufferedOutputStream(Channels.newOutputStream(run), BUFFER_BYTES));
        for (Change change = changes.next(); change != null; change = changes.next()) {
            write(out, change.key());
            write(out, change.value());
        }
        out.writeInt(END);
        out.flush();
        for (FileChannel old : merged) {
            old.close();
        }
        runs.removeAll(merged);
        recent.clear();
        memoryBytes = 0;
    }

    /** Returns all changes. The cursor is valid until the next call of any method. */
    RowCursor sorted() throws IOException {
        return merge(runs);
    }

    @Override
    public void close() throws IOException {
        for (FileChannel run : runs) {
            run.close();
        }
    }

    /** Merges the changes in memory with runs, which are ordered oldest first. */
    private RowCursor merge(List<FileChannel> files) throws IOException {
        List<RowCursor> sources = new ArrayList<>();
        for (FileChannel file : files) {
            sources.add(read(file));
        }
        Iterator<Change> memory = recent.values().iterator();
        sources.add(() -> memory.hasNext() ? memory.next() : null);
        return new RowMerge(sources);
    }

    private static RowCursor read(FileChannel run) throws IOException {
        var in =
                new DataInputStream(
                        new BufferedInputStream(
                                Channels.newInputStream(run.position(0)), BUFFER_BYTES));
        return () -> {
            int keyLength = in.readInt();
            if (keyLength == END) {
                return null;
            }
            byte[] key = read(in, keyLength);
            int valueLength = in.readInt();
            return new Change(key, valueLength == DELETED ? null : read(in, valueLength));
        };
    }

    private static byte[] read(DataInputStream in, int length) throws IOException {
        byte[] bytes = new byte[length];
        in.readFully(bytes);
        return bytes;
    }

    private static void write(DataOutputStream out, byte @Nullable [] bytes) throws IOException {
        out.writeInt(bytes == null ? DELETED : bytes.length);
        if (bytes != null) {
            out.write(bytes);
        }
    }

    private static long size(Change change) {
        return (long) ENTRY_BYTES + change.sizeBytes();
    }
}
