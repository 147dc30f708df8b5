package io.cyxcloud.e2e.log;

import io.cyxcloud.backup.archive.BaselineSource;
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
import java.util.Objects;

/** Stands in for a checkpoint where no fold runs: all events so far create the state. */
record LoggedState(long timeMs, Map<String, List<Long>> ends, List<EventFeed.Entry> entries) implements BaselineSource.Snapshot {
    static LoggedState of(KafkaAccess history) {
        var topics = ArchivedTopics.WITH_BASELINE;
        Map<Topic<?>, Long> times = new HashMap<>();
        topics.forEach(topic -> times.put(topic, 0L));
        List<EventFeed.Entry> entries = new ArrayList<>();
        EventFeed feed = new EventFeed(history, times);
        try {
            var ends = feed.endOffsets();
            feed.drainBaselines(Baselines.find(history, topics), entries::add);
            feed.drain(ends, entries::add);
            return new LoggedState(System.currentTimeMillis(), ends, entries);
        } finally {
            feed.closeIdle();
        }
    }

    @Override
    public long end(Topic<?> topic, int partition) {
        return Objects.requireNonNull(ends.get(topic.name())).get(partition);
    }

    @Override
    public void read(Topic<?> topic, int partition, int count, BaselineSource.Sink sink) throws IOException {
        for (EventFeed.Entry entry : entries) {
            if (entry.topic().equals(topic) && entry.record().partition() == partition) {
                sink.accept(entry.value());
            }
        }
    }
}
