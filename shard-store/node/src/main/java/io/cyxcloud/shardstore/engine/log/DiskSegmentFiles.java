package io.cyxcloud.shardstore.engine.log;

import io.cyxcloud.events.file.DurableFiles;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.HashSet;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores segments as files in one directory, starting with {@code segment-0000000000.seg}. Writes
 * use O_DIRECT where supported, because filling new page cache pages costs more CPU than all other
 * work on a shard. The same holds for large reads.
 */
public final class DiskSegmentFiles implements SegmentFiles {
    private static final Logger LOG = LoggerFactory.getLogger(DiskSegmentFiles.class);
    private static final Pattern NAME = Pattern.compile("segment-(\\d{10})\\.seg");
    private static final String PROBE = "direct-probe";

    /**
     * {@code com.sun.nio.file.ExtendedOpenOption.DIRECT} from jdk.unsupported. Loaded by name
     * because the compiler's warning about it cannot be suppressed locally.
     */
    private static final Optional<OpenOption> DIRECT = directOption();

    /** Enough to flush both memtables of the index. */
    private static final long HEADROOM_BYTES = 4 << 20;

    private static final long RESERVE_BYTES_MIN = 2 << 20;
    private static final long RESERVE_BYTES_MAX = 16 << 20;
    private static final long RESERVE_DIVISOR = 1_000;

    private final Path directory;
    private final SpaceReserve reserve;
    private final long reserveBytes;
    private final FileStore fileStore;
    private final boolean direct;
    private final ReadChannels readers = new ReadChannels(this::openReader);

    /**
     * Opens the segment directory, creating it if needed.
     *
     * @param direct whether to use O_DIRECT where supported
     */
    public DiskSegmentFiles(Path directory, boolean direct) throws IOException {
        DurableFiles.createDirectories(directory);
        this.directory = directory;
        this.fileStore = Files.getFileStore(directory);
        this.reserve = new SpaceReserve(directory.resolveSibling("."));
        this.reserveBytes =
                Math.clamp(
                        fileStore.getTotalSpace() / RESERVE_DIVISOR,
                        RESERVE_BYTES_MIN,
                        RESERVE_BYTES_MAX);
        this.direct = direct && DIRECT.isPresent() && supportsDirectWrites(directory);
    }

    private static Optional<OpenOption> directOption() {
        try {
            Class<?> options = Class.forName("com.sun.nio.file.ExtendedOpenOption");
            return Arrays.stream(options.getEnumConstants())
                    .filter(option -> option.toString().equals("DIRECT"))
                    .map(OpenOption.class::cast)
                    .findFirst();
        } catch (ClassNotFoundException e) {
            return Optional.empty();
        }
    }

    /** Tests both open and write, because some file systems reject O_DIRECT only on write. */
    private static boolean supportsDirectWrites(Path directory) throws IOException {
        Path probe = directory.resolve(PROBE);
        try (FileChannel channel =
                FileChannel.open(
                        probe,
                        StandardOpenOption.CREATE,
                        StandardOpenOption.WRITE,
                        DIRECT.orElseThrow())) {
            ByteBuffer page = AlignedBuffer.allocate(RecordCodec.ALIGNMENT_BYTES);
            return channel.write(page, 0) == RecordCodec.ALIGNMENT_BYTES;
        } catch (IOException | UnsupportedOperationException e) {
            LOG.info(
                    "{} does not support O_DIRECT, writing through the page cache: {}",
                    directory,
                    e.toString());
            return false;
        } finally {
            Files.deleteIfExists(probe);
        }
    }

    private Path path(long segment) {
        return directory.resolve("segment-%010d.seg".formatted(segment));
    }

    @Override
    public NavigableMap<Long, Long> sizes() throws IOException {
        NavigableMap<Long, Long> sizes = new TreeMap<>();
        try (var files = Files.newDirectoryStream(directory)) {
            for (Path file : files) {
                Path name = file.getFileName();
                Matcher matcher = NAME.matcher(name == null ? "" : name.toString());
                if (matcher.matches()) {
                    sizes.put(Long.parseLong(matcher.group(1)), Files.size(file));
                }
            }
        }
        return sizes;
    }

    @Override
    public long freeBytes() throws IOException {
        return fileStore.getUsableSpace();
    }

    @Override
    public boolean overwritesInPlace() {
        return !Set.of("btrfs", "zfs", "bcachefs", "f2fs").contains(fileStore.type());
    }

    @Override
    public boolean punchHole(LogPoint from, long lengthBytes) {
        return NativeFiles.punchHole(path(from.segment()), from.offset(), lengthBytes);
    }

    @Override
    public void ensureHeadroom(long bytes) throws IOException {
        if (freeBytes() < bytes + HEADROOM_BYTES) {
            reserve.release();
        }
    }

    @Override
    public void restoreReserve(long freeBytesMin) {
        try {
            if (freeBytes() > Math.max(freeBytesMin, HEADROOM_BYTES) + 2 * reserveBytes) {
                reserve.allocate(reserveBytes);
            }
        } catch (IOException e) {
            // health() reports this failure.
            LOG.debug("could not read the free space of {}", directory, e);
        }
    }

    @Override
    public SegmentFile create(long segment) throws IOException {
        SegmentFile file = openFile(segment, StandardOpenOption.CREATE_NEW);
        syncDirectory();
        return file;
    }

    @Override
    public SegmentFile open(long segment) throws IOException {
        return openFile(segment, null);
    }

    private SegmentFile openFile(long segment, @Nullable OpenOption create) throws IOException {
        Set<OpenOption> options = new HashSet<>(Set.of(StandardOpenOption.WRITE));
        if (create != null) {
            options.add(create);
        }
        if (direct) {
            options.add(DIRECT.orElseThrow());
        }
        Path path = path(segment);
        return new DiskSegmentFile(path, FileChannel.open(path, options));
    }

    @Override
    public void delete(long segment) throws IOException {
        if (Files.deleteIfExists(path(segment))) {
            syncDirectory();
        }
        readers.discard(one -> one == segment);
    }

    @Override
    public void read(LogPoint at, long skipBytes, ByteBuffer into) throws IOException {
        read(at.segment(), at.offset() + skipBytes, into, false);
    }

    @Override
    public void readUncached(LogPoint at, long skipBytes, ByteBuffer pages) throws IOException {
        read(at.segment(), at.offset() + skipBytes, pages, direct);
    }

    private void read(long segment, long from, ByteBuffer into, boolean uncached)
            throws IOException {
        ReadChannels.Loan loan = readers.borrow(segment, uncached);
        long position = from;
        try {
            while (into.hasRemaining()) {
                int count = loan.channel().read(into, position);
                if (count < 0 || (uncached && count % RecordCodec.ALIGNMENT_BYTES != 0)) {
                    throw new EOFException("segment " + segment + " ends near " + position);
                }
                position += count;
            }
        } finally {
            readers.release(loan);
        }
    }

    @Override
    public void probe(long segment) throws IOException {
        // The page cache would hide a dead disk.
        try (FileChannel channel = openReader(segment, direct)) {
            var _ = channel.read(AlignedBuffer.allocate(RecordCodec.ALIGNMENT_BYTES), 0);
        }
    }

    private FileChannel openReader(long segment, boolean uncached) throws IOException {
        return uncached
                ? FileChannel.open(path(segment), StandardOpenOption.READ, DIRECT.orElseThrow())
                : FileChannel.open(path(segment), StandardOpenOption.READ);
    }

    private void syncDirectory() throws IOException {
        DurableFiles.sync(directory);
    }

    @Override
    public void close() {
        readers.close();
    }
}
