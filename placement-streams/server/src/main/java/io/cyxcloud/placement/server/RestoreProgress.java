package io.cyxcloud.placement.server;

import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.streams.processor.StateRestoreListener;

/** Tracks how far the state stores are restored from their changelogs. Thread-safe. */
final class RestoreProgress implements StateRestoreListener {
    /** Changelog offsets; {@code position} moves from {@code start} to {@code end}. */
    private record Range(long start, long position, long end) {}

    private final Map<TopicPartition, Range> changelogs = new ConcurrentHashMap<>();

    @Override
    public void onRestoreStart(TopicPartition changelog, String store, long start, long end) {
        changelogs.put(changelog, new Range(start, start, Math.max(start, end)));
    }

    @Override
    public void onBatchRestored(TopicPartition changelog, String store, long last, long count) {
        changelogs.computeIfPresent(
                changelog,
                (_, previous) ->
                        new Range(previous.start, Math.min(last + 1, previous.end), previous.end));
    }

    @Override
    public void onRestoreEnd(TopicPartition changelog, String store, long count) {
        changelogs.computeIfPresent(
                changelog, (_, previous) -> new Range(previous.start, previous.end, previous.end));
    }

    /** Describes the progress, for example "1,200 of 50,000 changelog records restored". */
    String describe() {
        long restored = 0;
        long total = 0;
        for (Range range : changelogs.values()) {
            restored += range.position - range.start;
            total += range.end - range.start;
        }
        return String.format(Locale.ROOT, "%,d of %,d changelog records restored", restored, total);
    }
}
