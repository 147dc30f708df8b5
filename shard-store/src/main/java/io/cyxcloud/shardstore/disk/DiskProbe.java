package io.cyxcloud.shardstore.disk;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Periodically reads one page so that a failing disk is detected even when idle. A single unreadable segment is only reported as suspect. If no segment is readable the disk is unhealthy, and after several consecutive failures it is permanently declared lost, because by then its shards have been reported missing. Used by one thread, except for {@link #silence}.
 */
final class DiskProbe {
    private static final Logger LOG = LoggerFactory.getLogger(DiskProbe.class);

    /**
 * Consecutive failed probes before the disk is lost; enough to ride out a briefly loose cable.
 */
    static final int FAILURE_COUNT_MAX = 6;

    private static final int SEGMENT_COUNT_MAX = 16;

    private final String name;
    private final SegmentFiles files;
    private final SegmentUse use;
    private final LongConsumer suspect;
    private final Consumer<String> lost;
    private long next;
    private int failureCount;
    private volatile @Nullable String silence;

    /**
 * Creates a probe.
 * @param suspect receives each segment that fails with a media error
 * @param lost called once with the reason when the disk is declared lost
 */
    DiskProbe(
            String name,
            SegmentFiles files,
            SegmentUse use,
            LongConsumer suspect,
            Consumer<String> lost) {
        this.name = name;
        this.files = files;
        this.use = use;
        this.suspect = suspect;
        this.lost = lost;
    }

    /**
 * Probes one segment, and others only if that one is unreadable.
 */
    void step() {
        if (failureCount >= FAILURE_COUNT_MAX) {
            return;
        }
        List<Long> filled = filled();
        if (filled.isEmpty()) {
            return;
        }
        int first = (int) Math.floorMod(next++, (long) filled.size());
        int stride = Math.max(1, filled.size() / SEGMENT_COUNT_MAX);
        int tries = Math.min(filled.size(), SEGMENT_COUNT_MAX);
        String failure = "";
        for (int i = 0; i < tries; i++) {
            long segment = filled.get((first + i * stride) % filled.size());
            @Nullable IOException refused = ask(segment);
            if (refused == null) {
                failureCount = 0;
                silence = null;
                return;
            }
            failure = "segment " + segment + ": " + refused;
            if (DiskTrouble.isMedia(refused)) {
                suspect.accept(segment);
            }
        }
        failureCount++;
        silence = "disk is not responding: " + failure;
        LOG.error("disk {} is not responding: {}", name, failure);
        if (failureCount == FAILURE_COUNT_MAX) {
            lost.accept("disk lost: " + failure);
        }
    }

    /**
 * Returns the error of the last probe, or null if it succeeded.
 */
    @Nullable String silence() {
        return silence;
    }

    private List<Long> filled() {
        List<Long> filled = new ArrayList<>();
        use.all()
                .forEach((segment, used) -> {
                    if (used.sizeBytes() > 0) {
                        filled.add(segment);
                    }
                });
        return filled;
    }

    private @Nullable IOException ask(long segment) {
        try {
            files.probe(segment);
            return null;
        } catch (NoSuchFileException e) {
            // Compaction may have deleted the segment concurrently.
            return use.exists(segment) ? e : null;
        } catch (IOException e) {
            return DiskTrouble.isOurs(e) ? null : e;
        }
    }
}
