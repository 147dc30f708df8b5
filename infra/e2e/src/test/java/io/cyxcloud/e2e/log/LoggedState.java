package io.cyxcloud.e2e.log;

import io.cyxcloud.backup.archive.BaselineSource;
import io.cyxcloud.backup.archive.FileArchive;
import io.cyxcloud.backup.format.BackupStore;
import io.cyxcloud.events.log.Baselines;
import io.cyxcloud.events.log.EventFeed;
import io.cyxcloud.events.log.KafkaAccess;
import io.cyxcloud.events.topic.ArchivedTopics;
import io.cyxcloud.events.topic.Topic;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Stands in for a checkpoint where no fold runs: the archived events create the state. */
record LoggedState(long timeMs, FileArchive archive, List<EventFeed.Entry> entries)
        implements BaselineSource.Snapshot {
    static LoggedState of(KafkaAccess history, BackupStore store) {
        var topics = ArchivedTopics.WITH_BASELINE;
        Map<Topic<?>, Long> times = new HashMap<>();
        topics.forEach(topic -> times.put(topic, 0L));
        List<EventFeed.Entry> entries = new ArrayList<>();
        EventFeed feed = new EventFeed(history, times);
        try {
            feed.drainBaselines(Baselines.find(history, topics), entries::add);
            feed.drain(entries::add);
            return new LoggedState(System.currentTimeMillis(), new FileArchive(store), entries);
        } finally {
            feed.closeIdle();
        }
    }

    @Override
    public long end(Topic<?> topic, int partition) throws IOException {
        return archive.end(topic.baseName(), partition);
    }

    @Override
    public void read(Topic<?> topic, int partition, int count, BaselineSource.Sink sink)
            throws IOException {
        long end = end(topic, partition);
        for (EventFeed.Entry entry : entries) {
            if (entry.topic().equals(topic)
                    && entry.position().partition() == partition
                    && entry.position().offset() < end) {
                sink.accept(entry.value());
            }
        }
    }
}
