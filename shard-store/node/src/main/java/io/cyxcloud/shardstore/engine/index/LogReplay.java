package io.cyxcloud.shardstore.engine.index;

import io.cyxcloud.shardstore.engine.log.LogPoint;
import io.cyxcloud.shardstore.engine.log.SegmentFiles;
import io.cyxcloud.shardstore.engine.log.SegmentScan;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.NoSuchFileException;

/** Visits the record headers in a range of the log. */
public final class LogReplay {
    private LogReplay() {}

    public static void run(
            SegmentFiles files, LogPoint from, LogPoint to, SegmentScan.Visitor visitor) {
        try {
            SegmentScan scan = new SegmentScan(files);
            var sizes = files.sizes();
            for (var segment : sizes.tailMap(from.segment()).entrySet()) {
                if (segment.getKey() > to.segment()) {
                    return;
                }
                long start = segment.getKey() == from.segment() ? from.offset() : 0;
                long end = segment.getKey() == to.segment() ? to.offset() : segment.getValue();
                try {
                    var _ = scan.scan(new LogPoint(segment.getKey(), start), end, visitor);
                } catch (NoSuchFileException e) {
                    if (files.sizes().containsKey(segment.getKey())) {
                        throw e;
                    }
                    // Compaction deleted the segment concurrently.
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
