package io.cyxcloud.backup.archive.core;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Collectors;

/**
 * Arranges the files of one partition as a sequence without overlaps. Immutable.
 *
 * <p>Files can overlap in two ways. A former leader may archive a range again; the records are then
 * the same, and either file serves. A recovery or a reconciliation may replace the end of the log;
 * the new generation then hides the older ones from its first archived offset on.
 */
public final class SegmentIndex {
    /**
     * The part of a file that belongs to the sequence.
     *
     * @param to exclusive
     */
    public record Slice(SegmentName file, long from, long to) {}

    private final List<SegmentName> files;
    private final List<Slice> slices = new ArrayList<>();

    public SegmentIndex(Collection<SegmentName> names) {
        this.files =
                names.stream()
                        .sorted(
                                Comparator.comparingLong(SegmentName::generation)
                                        .thenComparingLong(SegmentName::from)
                                        .thenComparingLong(SegmentName::to))
                        .toList();
        SegmentName previous = null;
        for (SegmentName file : files) {
            if (previous != null && previous.generation() != file.generation()) {
                cutAt(file.from());
            }
            long from = Math.max(file.from(), slices.isEmpty() ? 0 : slices.getLast().to());
            if (from < file.to()) {
                slices.add(new Slice(file, from, file.to()));
            }
            previous = file;
        }
    }

    private void cutAt(long offset) {
        while (!slices.isEmpty() && slices.getLast().to() > offset) {
            Slice last = slices.removeLast();
            if (last.from() < offset) {
                slices.add(new Slice(last.file(), last.from(), offset));
            }
        }
    }

    /** Returns the first slice that reaches into a range and has a record since a time, Unix ms. */
    public Optional<Slice> find(long from, long to, long sinceMs) {
        return slices.stream()
                .filter(slice -> slice.to() > from && slice.file().latestMs() >= sinceMs)
                .findFirst()
                .filter(slice -> slice.from() < to);
    }

    /** Returns the offset up to which a generation is archived; empty if it has no file. */
    public OptionalLong end(long generation) {
        return files.stream()
                .filter(file -> file.generation() == generation)
                .mapToLong(SegmentName::to)
                .max();
    }

    /** Returns the newest generation that has a file, or 0. */
    public long generation() {
        return files.isEmpty() ? 0 : files.getLast().generation();
    }

    /**
     * Returns the files to delete, in order: those before the first one with a record since a time.
     * The sequence therefore never has a hole, and a generation outlives those that it hides.
     *
     * @param sinceMs Unix ms
     * @param offset the first offset that must remain in the sequence
     */
    public List<SegmentName> expired(long sinceMs, long offset) {
        SegmentName needed = find(offset, Long.MAX_VALUE, 0).map(Slice::file).orElse(null);
        return files.stream()
                .takeWhile(file -> file.latestMs() < sinceMs && !file.equals(needed))
                .collect(Collectors.toCollection(ArrayList::new));
    }

    /** Returns the sequence from an offset to before another. */
    public List<Slice> slices(long from, long to) {
        return slices.stream()
                .map(s -> new Slice(s.file(), Math.max(from, s.from()), Math.min(to, s.to())))
                .filter(slice -> slice.from() < slice.to())
                .toList();
    }

    /** Returns whether the sequence has every offset from one to before another. */
    public boolean covers(long from, long to) {
        return slices(from, to).stream().mapToLong(s -> s.to() - s.from()).sum() == to - from;
    }

    public int fileCount() {
        return files.size();
    }
}
