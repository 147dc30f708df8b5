package io.cyxcloud.backup.archive;

import io.cyxcloud.backup.archive.core.BaselineMarker;
import io.cyxcloud.backup.archive.core.SegmentIndex;
import io.cyxcloud.backup.archive.core.SegmentIndex.Slice;
import io.cyxcloud.backup.archive.core.SegmentName;
import io.cyxcloud.backup.format.BackupStore;
import io.cyxcloud.events.log.LogArchive;
import io.cyxcloud.events.topic.ArchivedTopics;
import io.cyxcloud.events.topic.Topic;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.runtime.error.OperatorException;
import io.cyxcloud.shardstore.hash.Blake3;
import java.io.IOException;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;

/**
 * The archive in a {@link BackupStore}, as files named {@code archive/TOPIC/PARTITION/} and a
 * {@link SegmentName}. A baseline is in {@code archive/baselines/TIME/TOPIC/PARTITION/END/}. Every
 * file is verified when it is read. Blocking and thread-safe.
 */
public final class FileArchive implements LogArchive {
    /** The directory of the archive in its store. */
    public static final String DIRECTORY = "archive/";

    static final String BASELINES = DIRECTORY + "baselines/";
    static final String MARKERS = DIRECTORY + "baseline-markers/";

    /** Spares a sequential reader one listing per file. Far shorter than a reconciliation. */
    private static final Duration LISTING_AGE_MAX = Duration.ofSeconds(2);

    private record Listing(SegmentIndex index, long expiresNs) {}

    private final BackupStore root;
    private final LongSupplier logGeneration;
    private final Map<String, Listing> listings = new ConcurrentHashMap<>();

    public FileArchive(BackupStore root) {
        this(root, () -> 0);
    }

    /** Opens an archive that serves a baseline only if it agrees with the log's generation. */
    public FileArchive(BackupStore root, LongSupplier logGeneration) {
        this.logGeneration = logGeneration;
        this.root = root;
    }

    @Override
    public Optional<Segment> find(Query query) throws IOException {
        for (Query rest = query; rest.from() < rest.to(); ) {
            try {
                return findFirst(rest);
            } catch (LostFileException e) {
                // A lost file is a gap, except where a statement could silently lack its records.
                if (query.baselineEnd() > 0
                        || (ArchivedTopics.WITH_BASELINE.contains(query.topic())
                                && Math.min(e.to, query.to())
                                        > baselineEnd(
                                                activeMs(), query.topic(), query.partition()))) {
                    throw e;
                }
                rest =
                        new Query(
                                query.topic(),
                                query.partition(),
                                e.to,
                                query.to(),
                                query.sinceMs());
            }
        }
        return Optional.empty();
    }

    private Optional<Segment> findFirst(Query query) throws IOException {
        String directory =
                query.baselineEnd() == 0
                        ? directory(query.topic().baseName(), query.partition())
                        : baselineDirectory(query.sinceMs(), query.topic(), query.partition())
                                + query.baselineEnd()
                                + "/";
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
        BaselineMarker active = active();
        long timeMs = active.timeMs();
        if (timeMs > 0 && active.generation() < logGeneration.getAsLong()) {
            throw new IOException(
                    "the checkpoint leader has not checked the baseline since the recovery; try again");
        }
        long end = baselineEnd(timeMs, topic, partition);
        return end == 0 ? Optional.empty() : Optional.of(new Baseline(end, timeMs));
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

    static String baselineDirectory(long timeMs, Topic<?> topic, int partition) {
        return BASELINES + timeMs + "/" + topic.baseName() + "/" + partition + "/";
    }

    /** Returns the time of the baseline that a file or a marker belongs to. */
    static long baselineMs(String name) {
        return Long.parseLong(name.split("/", 4)[2].split("-", 2)[0]);
    }

    /** Returns the markers, oldest first. */
    List<BaselineMarker> markers() throws IOException {
        return root.under(MARKERS).list("").stream()
                .flatMap(name -> BaselineMarker.parse(name).stream())
                .toList();
    }

    /** Returns the time of the baseline from which readers start, or 0. */
    long activeMs() throws IOException {
        return active().timeMs();
    }

    private BaselineMarker active() throws IOException {
        return markers().stream()
                .filter(BaselineMarker::isActive)
                .max(
                        Comparator.comparingLong(BaselineMarker::timeMs)
                                .thenComparingLong(BaselineMarker::generation))
                .orElse(new BaselineMarker(0, 0, true));
    }

    /** Returns the offset at which a reader continues after the baseline of a time, or 0. */
    long baselineEnd(long timeMs, Topic<?> topic, int partition) throws IOException {
        List<String> names =
                timeMs == 0
                        ? List.of()
                        : root.under(baselineDirectory(timeMs, topic, partition)).list("");
        return names.isEmpty() ? 0 : Long.parseLong(names.getFirst().split("/", 2)[0]);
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
        Optional<byte[]> content;
        try {
            content = root.find(directory + slice.file());
        } catch (OperatorException e) {
            throw new LostFileException(e, slice.to());
        }
        if (content.isPresent() && !digest(content.get()).equals(slice.file().digest())) {
            throw new DamagedFileException(directory + slice.file());
        }
        return content.map(file -> new Segment(slice.from(), slice.to(), Bytes.copyOf(file)));
    }

    private static String digest(byte[] content) {
        return Blake3.hash(content).toHex().substring(0, 16);
    }

    private static final class LostFileException extends IOException {
        private static final long serialVersionUID = 1;
        private final long to;

        LostFileException(OperatorException cause, long to) {
            super(cause.getMessage(), cause);
            this.to = to;
        }
    }

    static final class DamagedFileException extends IOException {
        private static final long serialVersionUID = 1;

        DamagedFileException(String name) {
            super(name + " is damaged: its digest does not match its name");
        }
    }
}
