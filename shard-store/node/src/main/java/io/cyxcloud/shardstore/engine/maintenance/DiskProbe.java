package io.cyxcloud.shardstore.engine.maintenance;

import io.cyxcloud.shardstore.engine.index.SegmentUsage;
import io.cyxcloud.shardstore.engine.log.DiskErrors;
import io.cyxcloud.shardstore.engine.log.SegmentFiles;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Periodically reads one page so that a failing disk is detected even when idle. A single
 * unreadable segment is only reported as suspect. If no segment is readable the disk is unhealthy,
 * and after several consecutive failures it is permanently declared lost, because by then its
 * shards have been reported missing. Used by one thread, except for {@link #lastFailure}.
 */
public final class DiskProbe {
    private static final Logger LOG = LoggerFactory.getLogger(DiskProbe.class);

    /**
     * Consecutive failed probes before the disk is lost; enough to ride out a briefly loose cable.
     */
    static final int FAILURE_COUNT_MAX = 6;

    private static final int SEGMENT_COUNT_MAX = 16;

    private final String name;
    private final SegmentFiles files;
    private final SegmentUsage usage;
    private final LongConsumer onSuspectSegment;
    private final Consumer<String> onLost;
    private long next;
    private int failureCount;
    private volatile @Nullable String lastFailure;

    /**
     * Creates a probe.
     *
     * @param onSuspectSegment receives each segment that fails with a media error
     * @param onLost called once with the reason when the disk is declared lost
     */
    public DiskProbe(
            String name,
            SegmentFiles files,
            SegmentUsage usage,
            LongConsumer onSuspectSegment,
            Consumer<String> onLost) {
        this.name = name;
        this.files = files;
        this.usage = usage;
        this.onSuspectSegment = onSuspectSegment;
        this.onLost = onLost;
    }

    /** Probes one segment, and others only if that one is unreadable. */
    void step() {
        if (failureCount >= FAILURE_COUNT_MAX) {
            return;
        }
        Set<Long> tried = new HashSet<>();
        String failure = "";
        long from = next;
        while (tried.size() < SEGMENT_COUNT_MAX) {
            Long segment = firstUntried(from, tried);
            if (segment == null) {
                break;
            }
            if (tried.isEmpty()) {
                next = segment + 1;
            }
            tried.add(segment);
            // Neighbors may share a bad area of the disk.
            from = segment + numberRange() / SEGMENT_COUNT_MAX;
            @Nullable IOException error = tryRead(segment);
            if (error == null) {
                failureCount = 0;
                lastFailure = null;
                return;
            }
            failure = "segment " + segment + ": " + error;
            if (DiskErrors.isMediaError(error)) {
                onSuspectSegment.accept(segment);
            }
        }
        if (tried.isEmpty()) {
            return;
        }
        failureCount++;
        lastFailure = "disk is not responding: " + failure;
        LOG.error("disk {} is not responding: {}", name, failure);
        if (failureCount == FAILURE_COUNT_MAX) {
            onLost.accept("disk lost: " + failure);
        }
    }

    /** Returns the error of the last probe, or null if it succeeded. */
    @Nullable String lastFailure() {
        return lastFailure;
    }

    /** Returns the next segment that is not empty, continuing with the first after the last. */
    private @Nullable Long firstUntried(long from, Set<Long> tried) {
        for (var part : List.of(usage.all().tailMap(from), usage.all().headMap(from))) {
            for (var segment : part.entrySet()) {
                if (segment.getValue().sizeBytes() > 0 && !tried.contains(segment.getKey())) {
                    return segment.getKey();
                }
            }
        }
        return null;
    }

    private long numberRange() {
        var first = usage.all().firstEntry();
        var last = usage.all().lastEntry();
        return first == null || last == null ? 0 : last.getKey() - first.getKey();
    }

    private @Nullable IOException tryRead(long segment) {
        try {
            files.probe(segment);
            return null;
        } catch (NoSuchFileException e) {
            // Compaction may have deleted the segment concurrently.
            return usage.exists(segment) ? e : null;
        } catch (IOException e) {
            return DiskErrors.isResourceExhaustion(e) ? null : e;
        }
    }
}
