package io.cyxcloud.admin.object;

import io.cyxcloud.admin.api.AdminCluster;
import io.cyxcloud.admin.api.AdminException;
import io.cyxcloud.admin.events.LogSearches;
import io.cyxcloud.admin.job.Jobs;
import io.cyxcloud.events.log.EventFeed;
import io.cyxcloud.events.object.ObjectEvent;
import io.cyxcloud.events.topic.RecordKeys;
import io.cyxcloud.events.topic.Topic;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.Plural;
import io.cyxcloud.events.value.VersionId;
import io.cyxcloud.placement.api.row.BucketRow;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/** Reads a key's events from the log, and prints them in order of time. For one run. */
final class ObjectEventsJob {
    /** Limits the lines that are sorted in memory. A console shares its heap with a server. */
    private static final long SERVED_CHARS_MAX = 8 << 20;

    private static final long LOCAL_CHARS_MAX = 96 << 20;

    /** Topics whose records are keyed by stream. */
    private static final List<Topic<?>> STREAM_TOPICS =
            List.of(
                    Topics.PLACEMENTS,
                    Topics.SHARD_EVENTS,
                    Topics.STREAM_EVENTS,
                    Topics.CHUNK_EVENTS,
                    Topics.REPAIR_EVENTS);

    private record Line(long atMs, String text) {}

    private final AdminCluster cluster;
    private final ObjectApi.EventsRequest request;
    private final List<Line> lines = new ArrayList<>();
    private final List<String> incompleteTopics = new ArrayList<>();
    private long charCount;

    ObjectEventsJob(AdminCluster cluster, ObjectApi.EventsRequest request) {
        this.cluster = cluster;
        this.request = request;
    }

    Jobs.Outcome run(BucketRow bucket, Jobs.Progress progress)
            throws IOException, InterruptedException {
        Set<Bytes> streams = new HashSet<>();
        Set<VersionId> versions = new HashSet<>();
        read(
                List.of(Topics.OBJECT_EVENTS),
                Set.of(Bytes.copyOf(RecordKeys.ofObject(bucket.bucket(), request.key()))),
                entry -> {
                    // A command's events for snapshots and forks have its record key.
                    if (entry.event() instanceof ObjectEvent event
                            && !event.bucket().equals(bucket.bucket())) {
                        return;
                    }
                    add(entry);
                    entry.streams()
                            .forEach(id -> streams.add(Bytes.copyOf(RecordKeys.ofStream(id))));
                    entry.version().ifPresent(versions::add);
                });
        if (request.shards() && !streams.isEmpty()) {
            read(
                    STREAM_TOPICS,
                    streams,
                    entry -> {
                        // A pack also has the events of its other members.
                        if (entry.version().map(versions::contains).orElse(true)) {
                            add(entry);
                        }
                    });
            lines.sort(Comparator.comparingLong(Line::atMs));
        }
        lines.forEach(line -> progress.print(line.text()));
        return new Jobs.Outcome(
                Plural.of(lines.size(), "event"),
                new ObjectApi.EventsResult(lines.size(), incompleteTopics));
    }

    private void read(List<Topic<?>> topics, Set<Bytes> keys, Consumer<HistoryEntry> sink)
            throws IOException, InterruptedException {
        Consumer<EventFeed.Entry> convert =
                entry ->
                        sink.accept(
                                new HistoryEntry(
                                        entry.topic(),
                                        entry.position(),
                                        entry.timestampMs(),
                                        entry.value(),
                                        entry.isRedacted()));
        for (Topic<?> topic :
                LogSearches.of(cluster).readKeys(topics, request.sinceMs(), keys, convert)) {
            incompleteTopics.add(topic.toString());
        }
    }

    private void add(HistoryEntry entry) {
        String text = request.json() ? entry.json() : entry.text();
        charCount += text.length();
        if (charCount > (cluster.isServing() ? SERVED_CHARS_MAX : LOCAL_CHARS_MAX)) {
            throw AdminException.conflict(
                    "more than %,d events: use --since to narrow the range"
                            .formatted(lines.size()));
        }
        lines.add(new Line(entry.atMs(), text));
    }
}
