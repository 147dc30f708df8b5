package io.cyxcloud.backup.archive;

import io.cyxcloud.backup.archive.core.BaselineIndex;
import io.cyxcloud.backup.archive.core.SegmentIndex;
import io.cyxcloud.backup.archive.core.SegmentIndex.Slice;
import io.cyxcloud.backup.archive.core.SegmentName;
import io.cyxcloud.backup.format.BackupStore;
import io.cyxcloud.events.log.LogArchive;
import io.cyxcloud.events.topic.Topic;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.shardstore.hash.Blake3;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The archive in a {@link BackupStore}, as files named {@code archive/TOPIC/PARTITION/} and a
 * {@link SegmentName}. A baseline is in {@code archive/TOPIC/baseline-PARTITION/END/}. Every file
 * is verified when it is read. Blocking and thread-safe.
 */
public final class FileArchive implements LogArchive {
    /** The directory of the archive in its store. */
    public static final String DIRECTORY = "archive/";

    /** Spares a sequential reader one listing per file. Far shorter than a reconciliation. */
    private static final Duration LISTING_AGE_MAX = Duration.ofSeconds(2);

    private record Listing(SegmentIndex index, long expiresNs) {}

    private final BackupStore root;
    private final Map<String, Listing> listings = new ConcurrentHashMap<>();

    public FileArchive(BackupStore root) {
        this.root = root;
    }

    @Override
    public Optional<Segment> find(Query query) throws IOException {
        String directory =
                query.baselineEnd() == 0
                        ? directory(query.topic().baseName(), query.partition())
                        : baselineDirectory(query.topic(), query.partition(), query.baselineEnd());
        long nowNs = System.nanoTime();
        listings.values().removeIf(listing -> nowNs - listing.expiresNs() > 0);
        Listing cached = listings.get(directory);
        // Only a current listing can show that a record is absent.
        Optional<Slice> slice =
                cached == null
                        ? Optional.empty()
                        : select(cached.index(), query).filter(s -> s.from() <= query.from());
        Optional<Segment> segment =
                slice.isEmpty() ? Optional.empty() : read(directory, slice.get());
        if (segment.isPresent()) {
            return segment;
        }
        SegmentIndex index = list(directory);
        listings.put(directory, new Listing(index, System.nanoTime() + LISTING_AGE_MAX.toNanos()));
        slice = select(index, query);
        if (slice.isEmpty()) {
            return Optional.empty();
        }
        segment = read(directory, slice.get());
        if (segment.isEmpty()) {
            throw new IOException(directory + slice.get().file() + " has just expired; try again");
        }
        return segment;
    }

    @Override
    public Optional<Baseline> baseline(Topic<?> topic, int partition) throws IOException {
        return listBaselines(topic, partition).newest();
    }

    /**
     * Returns the offset up to which a partition is archived, or 0.
     *
     * @param topic the name without the prefix
     */
    public long end(String topic, int partition) throws IOException {
        SegmentIndex index = list(directory(topic, partition));
        return index.end(index.generation()).orElse(0);
    }

    static String directory(String topic, int partition) {
        return DIRECTORY + topic + "/" + partition + "/";
    }

    static String baselineDirectory(Topic<?> topic, int partition, long end) {
        return baselinesDirectory(topic, partition) + end + "/";
    }

    private static String baselinesDirectory(Topic<?> topic, int partition) {
        return baselinesPrefix(topic) + partition + "/";
    }

    private static String baselinesPrefix(Topic<?> topic) {
        return DIRECTORY + topic.baseName() + "/baseline-";
    }

    Set<Integer> partitionsWithBaseline(Topic<?> topic) throws IOException {
        String prefix = baselinesPrefix(topic);
        Set<Integer> partitions = new TreeSet<>();
        root.forEachName(
                prefix,
                name ->
                        partitions.add(
                                Integer.valueOf(name.substring(prefix.length()).split("/", 2)[0])));
        return partitions;
    }

    BaselineIndex listBaselines(Topic<?> topic, int partition) throws IOException {
        BackupStore baselines = root.under(baselinesDirectory(topic, partition));
        BaselineIndex index = new BaselineIndex(baselines.list(""));
        // A listing is not a snapshot. During a replacement, it can miss files of both baselines.
        return index.newest().isPresent() ? index : new BaselineIndex(baselines.list(""));
    }

    SegmentIndex list(String directory) throws IOException {
        return new SegmentIndex(
                root.under(directory).list("").stream()
                        .flatMap(name -> SegmentName.parse(name).stream())
                        .toList());
    }

    /** Stores a file and reads it back. A damaged file is deleted, so that it is written again. */
    void add(String directory, long generation, long from, long to, long latestMs, byte[] content)
            throws IOException {
        SegmentName name = new SegmentName(generation, from, to, latestMs, digest(content));
        var _ = root.create(directory + name, content); // An existing file has the same content.
        try {
            if (read(directory, new Slice(name, from, to)).isEmpty()) {
                throw new IOException(directory + name + " is missing after it was written");
            }
        } catch (DamagedFileException e) {
            delete(directory, name);
            throw e;
        }
    }

    void delete(String directory, SegmentName name) throws IOException {
        root.delete(directory + name);
    }

    private static Optional<Slice> select(SegmentIndex index, Query query) {
        return index.find(query.from(), query.to(), query.sinceMs());
    }

    Optional<Segment> read(String directory, Slice slice) throws IOException {
        Optional<byte[]> content = root.find(directory + slice.file());
        if (content.isPresent() && !digest(content.get()).equals(slice.file().digest())) {
            throw new DamagedFileException(directory + slice.file());
        }
        return content.map(file -> new Segment(slice.from(), slice.to(), Bytes.copyOf(file)));
    }

    private static String digest(byte[] content) {
        return Blake3.hash(content).toHex().substring(0, 16);
    }

    static final class DamagedFileException extends IOException {
        private static final long serialVersionUID = 1;

        DamagedFileException(String name) {
            super(name + " is damaged: its digest does not match its name");
        }
    }
}
