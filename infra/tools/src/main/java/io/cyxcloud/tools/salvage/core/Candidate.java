package io.cyxcloud.tools.salvage.core;

import io.cyxcloud.events.object.ObjectBody;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * A version as one source describes it. Several candidates can be the same version.
 *
 * @param number unique, and increasing in the order of discovery
 */
public record Candidate(FoundVersion version, Source source, long number) {
    /** Where a version was found. Of two with the same time, the later source is the newer. */
    public enum Source {
        /** The labels of the streams that a client wrote. */
        LABEL,
        /** The labels of a complete copy that a lifecycle transition made. */
        TRANSITION,
        /** An inline body in the log's backup. */
        INLINE,
        /** The index of a pack. A moved entry is in several packs until the old are deleted. */
        PACK,
        /** A copy or a fork in the log's backup, which the labels of its data may not name. */
        SHARED
    }

    public static final Comparator<Candidate> OLDEST_FIRST =
            Comparator.comparingLong((Candidate one) -> one.version.timestampMs())
                    .thenComparing(Candidate::source)
                    .thenComparingLong(Candidate::number);

    /**
     * Makes a version of a single stream, or of an upload's latest stream for each part number.
     * Labels do not record whether the upload was completed, or with which parts.
     *
     * @return empty for no streams, and for a copy that a transition has not completed
     */
    public static Optional<Candidate> ofStreams(Stream<FoundStream> streams, long number) {
        SortedMap<Integer, FoundStream> parts = new TreeMap<>();
        streams.forEach(stream ->
                parts.merge(
                        stream.label().origin().partNumber(),
                        stream,
                        (one, other) -> other.label().atMs() >= one.label().atMs() ? other : one));
        return parts.values().stream()
                .findFirst()
                .map(first -> first.label().copiedCount())
                .filter(copiedCount -> copiedCount == 0 || copiedCount == parts.size())
                .map(copiedCount ->
                        new Candidate(
                                FoundVersion.of(List.copyOf(parts.values())),
                                copiedCount == 0 ? Source.LABEL : Source.TRANSITION,
                                number));
    }

    /**
     * Returns the distinct versions among the candidates with one object key and one {@link
     * FoundVersion#dataId}. The log replaces a pack's index, and a transition its original.
     */
    public static List<Candidate> distinct(List<Candidate> same) {
        Optional<Candidate> entry =
                same.stream().filter(one -> one.source == Source.PACK).max(OLDEST_FIRST);
        List<Candidate> transitions =
                same.stream().filter(one -> one.source == Source.TRANSITION).toList();
        boolean isLogged = false;
        List<Candidate> versions = new ArrayList<>();
        for (Candidate one : same) {
            switch (one.source) {
                case LABEL, TRANSITION -> {
                    if (transitions.stream().noneMatch(copy -> copy.replaces(one))) {
                        versions.add(one);
                    }
                }
                case INLINE, SHARED -> {
                    isLogged |= !(one.version.body() instanceof ObjectBody.Streamed);
                    if (one.version.body() instanceof ObjectBody.Packed) {
                        // The entry may have moved since the backup.
                        entry.ifPresent(found ->
                                versions.add(
                                        new Candidate(
                                                one.version.withBody(found.version.body()),
                                                one.source,
                                                one.number)));
                    } else {
                        versions.add(one);
                    }
                }
                case PACK -> {}
            }
        }
        if (!isLogged) {
            entry.ifPresent(versions::add);
        }
        return versions;
    }

    private boolean replaces(Candidate other) {
        return (other.source == Source.LABEL || other.number < number)
                && version.origin().bucket().equals(other.version.origin().bucket())
                && dataIds().equals(other.dataIds());
    }

    private List<Long> dataIds() {
        return version.body().dataKeys().stream().map(FoundVersion::idOf).toList();
    }
}
