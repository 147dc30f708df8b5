package io.cyxcloud.kafka.broker;

import io.cyxcloud.events.file.DurableFiles;
import io.cyxcloud.kafka.broker.JournalBlock.Extent;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import org.apache.kafka.common.errors.CorruptRecordException;
import org.apache.kafka.common.record.MemoryRecords;
import org.apache.kafka.common.record.RecordBatch;
import org.apache.kafka.common.utils.Utils;

/**
 * The redo log of a {@link Journal}: a sequence of {@link JournalBlock}s. It exists while the
 * replica runs, and after a crash until it is replayed. Its blocks are written in advance, because
 * syncing an overwrite takes one device flush and no commit of the file system's own journal.
 *
 * <p>All methods block. An instance is for one thread at a time; {@link #replay} is thread-safe.
 */
public final class JournalFile implements AutoCloseable {
    static final String NAME = "journal";
    static final int SIZE_BYTES = 8 << 20;

    /** Exists while segments depend on the journal. Without the journal, it shows a loss. */
    private static final String NEEDED = "journal-needed";

    /** Only its first eight bytes count, so that it cannot be torn. */
    private static final byte[] CLEARED =
            JournalBlock.encode(List.of(new JournalBlock(-1, List.of())));

    private static final int BLOCK_COUNT = SIZE_BYTES / JournalBlock.SIZE_BYTES;

    /**
     * Whether this process has a directory's journal open, and the lock for replaying it. The file
     * lock cannot tell, because closing any channel of a file releases it.
     */
    private static final Map<Object, AtomicBoolean> IN_USE = new ConcurrentHashMap<>();

    private final Path path;
    private final FileChannel channel;
    private final AtomicBoolean isInUse;
    private int usedBlocks;

    private JournalFile(Path path, FileChannel channel, AtomicBoolean isInUse) {
        this.path = path;
        this.channel = channel;
        this.isInUse = isInUse;
    }

    /** Creates an empty journal in a directory that has none. */
    static JournalFile create(Path directory) throws IOException {
        AtomicBoolean isInUse = useOf(directory);
        synchronized (isInUse) {
            Path path = directory.resolve(NAME);
            if (Files.exists(path)) {
                throw new IOException(path + " is in use");
            }
            Path staged = directory.resolve(NAME + ".part");
            FileChannel channel =
                    FileChannel.open(staged, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
            try {
                JournalFile file = new JournalFile(path, channel, isInUse);
                file.usedBlocks = BLOCK_COUNT;
                file.clear();
                DurableFiles.move(staged, path);
                var _ = channel.lock();
                var _ = DurableFiles.create(directory.resolve(NEEDED), new byte[0]);
                isInUse.set(true);
                return file;
            } catch (IOException e) {
                channel.close();
                throw e;
            }
        }
    }

    /** Writes and syncs extents, or returns false if they do not fit. */
    boolean append(List<Extent> extents) throws IOException {
        List<JournalBlock> blocks = JournalBlock.pack(usedBlocks, extents);
        if (usedBlocks + blocks.size() > BLOCK_COUNT) {
            return false;
        }
        if (path.toFile().length() != SIZE_BYTES) {
            throw new IOException(path + " was deleted or truncated");
        }
        write(
                channel,
                ByteBuffer.wrap(JournalBlock.encode(blocks)),
                usedBlocks * JournalBlock.SIZE_BYTES);
        channel.force(false);
        usedBlocks += blocks.size();
        return true;
    }

    /** Destroys the content, which the segments must have durably. */
    void clear() throws IOException {
        if (usedBlocks == 0) {
            return;
        }
        // The mark comes first, because a file that is half zeroed would look damaged.
        write(channel, ByteBuffer.wrap(CLEARED), 0);
        channel.force(false);
        // Larger writes would create large folios, which the kernel may write back as a whole.
        ByteBuffer zeros = ByteBuffer.allocate(JournalBlock.SIZE_BYTES);
        for (int i = 1; i < usedBlocks; i++) {
            write(channel, zeros.clear(), i * JournalBlock.SIZE_BYTES);
        }
        channel.force(false);
        usedBlocks = 0;
    }

    /** Leaves the file for {@link #replay}, unless it is empty. */
    @Override
    public void close() throws IOException {
        synchronized (isInUse) {
            try (channel) {
                if (channel.isOpen() && usedBlocks == 0) {
                    markComplete(path.resolveSibling(""));
                    Files.deleteIfExists(path);
                }
            } finally {
                isInUse.set(false);
            }
        }
    }

    /**
     * Completes a crashed replica's segments from its journal, and deletes that. Call it before
     * they are read or changed. It does nothing if the replica is running or has no journal.
     */
    public static void replay(Path directory) throws IOException {
        Path path = directory.resolve(NAME);
        if (Files.notExists(path)) {
            return;
        }
        AtomicBoolean isInUse = useOf(directory);
        synchronized (isInUse) {
            if (isInUse.get() || Files.notExists(path)) {
                return;
            }
            try (var journal =
                    FileChannel.open(path, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
                if (journal.tryLock() != null) {
                    new BrokerReserve(directory).releaseIfFull();
                    Content content = read(journal);
                    restore(directory, content);
                    if (content.isIntact) {
                        markComplete(directory);
                    }
                    Files.delete(path);
                    DurableFiles.sync(directory);
                }
            } catch (FileSystemException e) {
                throw new IOException(
                        "cannot replay %s: %s. The replica needs a writable disk"
                                .formatted(path, e),
                        e);
            }
        }
    }

    /** Returns whether a stopped replica may have records that only a {@link #replay} shows. */
    public static boolean needsReplay(Path directory) {
        return Files.exists(directory.resolve(NAME));
    }

    /** Returns whether a replayed journal was damaged or missing, so that any tail may be lost. */
    public static boolean isLost(Path directory) {
        return Files.exists(directory.resolve(NEEDED)) && Files.notExists(directory.resolve(NAME));
    }

    /** Records that the segments of a stopped replica are complete without a journal. */
    public static void markComplete(Path directory) throws IOException {
        if (Files.deleteIfExists(directory.resolve(NEEDED))) {
            DurableFiles.sync(directory);
        }
    }

    private record Content(List<Extent> extents, boolean isIntact) {}

    private static Content read(FileChannel journal) throws IOException {
        byte[] all = new byte[SIZE_BYTES];
        boolean isDamaged = false;
        TreeMap<Integer, JournalBlock> blocks = new TreeMap<>();
        for (int i = 0; i < BLOCK_COUNT; i++) {
            int index = i;
            isDamaged |= !readBlock(journal, all, index);
            JournalBlock.decode(all, index).ifPresent(block -> blocks.put(index, block));
        }
        if (Arrays.equals(all, 0, Long.BYTES, CLEARED, 0, Long.BYTES)) {
            return new Content(List.of(), true);
        }
        // Only the last group can be torn. It counts up to its first gap, so that no hole remains.
        int end = blocks.isEmpty() ? 0 : blocks.lastEntry().getValue().group();
        isDamaged |= blocks.headMap(end).size() < end || ByteBuffer.wrap(all).getLong() == 0;
        while (blocks.containsKey(end)) {
            end++;
        }
        return new Content(
                blocks.headMap(end).values().stream()
                        .flatMap(one -> one.extents().stream())
                        .toList(),
                !isDamaged);
    }

    /** Returns false for a bad sector and beyond the end of the file. */
    private static boolean readBlock(FileChannel journal, byte[] all, int index)
            throws ClosedChannelException {
        int at = index * JournalBlock.SIZE_BYTES;
        try {
            Utils.readFullyOrFail(
                    journal, ByteBuffer.wrap(all, at, JournalBlock.SIZE_BYTES), at, NAME);
            return true;
        } catch (ClosedChannelException e) {
            throw e; // an interrupt is no damage
        } catch (IOException e) {
            return false;
        }
    }

    private static void restore(Path directory, Content content) throws IOException {
        for (var file :
                content.extents.stream().collect(Collectors.groupingBy(Extent::file)).entrySet()) {
            // Even if its beginning is lost with the file, these records may be the only copy.
            Path path = directory.resolve(file.getKey());
            boolean isLost = Files.notExists(path);
            DurableFiles.createParents(path);
            try (var segment =
                    FileChannel.open(
                            path,
                            StandardOpenOption.CREATE,
                            StandardOpenOption.READ,
                            StandardOpenOption.WRITE)) {
                for (Extent extent : file.getValue()) {
                    write(segment, extent.data(), extent.position());
                }
                if (content.isIntact) {
                    cutTornTail(segment, file.getValue());
                }
                segment.force(true);
            }
            if (isLost) {
                DurableFiles.syncParent(path);
            }
        }
    }

    /** Later appends were not synced, and a hole among them would look like lost records. */
    private static void cutTornTail(FileChannel segment, List<Extent> replayed) throws IOException {
        long end = replayed.getFirst().position();
        ByteBuffer tail = ByteBuffer.allocate(Math.toIntExact(segment.size() - end));
        Utils.readFullyOrFail(segment, tail, end, "record batches");
        try {
            for (RecordBatch batch : MemoryRecords.readableRecords(tail.flip()).batches()) {
                batch.ensureValid();
                end += batch.sizeInBytes();
            }
        } catch (CorruptRecordException _) {
            // The hole begins here.
        }
        segment.truncate(
                Math.max(end, replayed.getLast().position() + replayed.getLast().data().limit()));
    }

    private static void write(FileChannel target, ByteBuffer bytes, int position)
            throws IOException {
        for (long at = position; bytes.hasRemaining(); ) {
            at += target.write(bytes, at);
        }
    }

    /** A disk can change its path, and a deleted directory's inode can be used again. */
    private static AtomicBoolean useOf(Path directory) throws IOException {
        Object inode = Files.readAttributes(directory, BasicFileAttributes.class).fileKey();
        return IN_USE.computeIfAbsent(
                directory.getFileName() + " " + inode, _ -> new AtomicBoolean());
    }
}
