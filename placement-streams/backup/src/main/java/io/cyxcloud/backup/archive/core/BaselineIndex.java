package io.cyxcloud.backup.archive.core;

import io.cyxcloud.events.log.LogArchive.Baseline;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;

/**
 * The baselines of one partition. Each is a directory that is named after its end offset, and is
 * complete once its files cover all offsets before that. A file with an empty range records when it
 * became part of the recovery point. Immutable.
 */
public final class BaselineIndex {
    private final NavigableMap<Long, List<SegmentName>> byEnd = new TreeMap<>();

    /**
     * Creates an index.
     *
     * @param names an end offset, a slash and a {@link SegmentName} each; others are ignored
     */
    public BaselineIndex(Collection<String> names) {
        for (String name : names) {
            String[] parts = name.split("/", -1);
            if (parts.length == 2 && parts[0].matches("\\d{1,18}")) {
                SegmentName.parse(parts[1])
                        .ifPresent(file ->
                                byEnd.computeIfAbsent(
                                                Long.parseLong(parts[0]), _ -> new ArrayList<>())
                                        .add(file));
            }
        }
    }

    /** Returns the complete baseline with the highest end. */
    public Optional<Baseline> newest() {
        return byEnd.descendingKeySet().stream()
                .filter(end -> files(end).covers(0, end))
                .findFirst()
                .map(end ->
                        new Baseline(
                                end,
                                names(end).stream()
                                        .filter(name -> name.from() < name.to())
                                        .mapToLong(SegmentName::latestMs)
                                        .max()
                                        .orElse(0)));
    }

    /** Returns a time from which every recovery point has this baseline, Unix ms, if recorded. */
    public OptionalLong coveredMs(long end) {
        return names(end).stream()
                .filter(name -> name.from() == name.to())
                .mapToLong(SegmentName::latestMs)
                .min();
    }

    /** Returns the ends of the complete and incomplete baselines that end before an offset. */
    public Set<Long> endsBefore(long offset) {
        return Set.copyOf(byEnd.headMap(offset).keySet());
    }

    public List<SegmentName> names(long end) {
        return List.copyOf(byEnd.getOrDefault(end, List.of()));
    }

    public SegmentIndex files(long end) {
        return new SegmentIndex(names(end));
    }
}
