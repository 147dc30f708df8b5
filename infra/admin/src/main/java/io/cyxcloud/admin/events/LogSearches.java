package io.cyxcloud.admin.events;

import io.cyxcloud.admin.api.AdminCluster;
import io.cyxcloud.admin.api.AdminException;
import io.cyxcloud.backup.checkpoint.FoldCommits;
import io.cyxcloud.events.log.EventFeed;
import io.cyxcloud.events.log.KafkaAccess;
import io.cyxcloud.events.object.ObjectEvent;
import io.cyxcloud.events.topic.Topic;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.placement.runtime.AggregateKind;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.ObjLongConsumer;
import java.util.stream.Collectors;
import org.apache.kafka.common.KafkaException;

/** Limits the searches of the log that run in one process. Blocking and thread-safe. */
public final class LogSearches {
    /** Each search has a consumer and a window of events in memory. */
    private static final int RUNNING_MAX = 4;

    interface Search<T> {
        T apply(KafkaAccess kafka) throws InterruptedException;
    }

    private final KafkaAccess history;
    private final Semaphore running = new Semaphore(RUNNING_MAX, true);

    private LogSearches(KafkaAccess history) {
        this.history = history;
    }

    /** Returns the searches of a cluster view. */
    public static LogSearches of(AdminCluster cluster) throws IOException, InterruptedException {
        return cluster.shared(
                LogSearches.class, () -> new LogSearches(cluster.context().history()));
    }

    /**
     * Runs a search of Kafka and the archive.
     *
     * @throws AdminException if too many are running, or the log cannot be read
     */
    <T> T run(Search<T> search) throws InterruptedException {
        if (!running.tryAcquire(10, TimeUnit.SECONDS)) {
            throw AdminException.unavailable("too many searches are running; try again");
        }
        try {
            return search.apply(history);
        } catch (KafkaException e) {
            throw AdminException.unavailable("the events cannot be read: " + e.getMessage());
        } finally {
            running.release();
        }
    }

    /**
     * Reads the last few thousand object events of a range, in no order. Times are Unix ms.
     *
     * @return the start of the part that was read
     */
    public long readLatestObjectEvents(long fromMs, long toMs, ObjLongConsumer<ObjectEvent> sink)
            throws InterruptedException {
        EventFilter filter = new EventFilter(Set.of(Topics.OBJECT_EVENTS.baseName()), Set.of());
        return run(kafka -> {
            FoldCommits.awaitEvents(kafka, AggregateKind.OBJECTS);
            try (LogSource source = new LogSource(kafka, filter)) {
                long startMs = EventSearch.boundary(source, toMs, fromMs);
                Consumer<PublicEvent> inRange =
                        event -> {
                            if (event.timestampMs() >= startMs
                                    && event.value() instanceof ObjectEvent value) {
                                sink.accept(value, event.timestampMs());
                            }
                        };
                source.read(startMs, toMs, inRange);
                source.readLate(toMs, inRange);
                return startMs;
            }
        });
    }

    /**
     * Reads the records with certain keys from a time on, in Unix ms. Object events include those
     * of every acknowledged write.
     *
     * @return the topics whose oldest records in that range have expired
     */
    public List<Topic<?>> readKeys(
            List<Topic<?>> topics, long sinceMs, Set<Bytes> keys, Consumer<EventFeed.Entry> sink)
            throws InterruptedException {
        return run(kafka -> {
            if (topics.contains(Topics.OBJECT_EVENTS)) {
                FoldCommits.awaitEvents(kafka, AggregateKind.OBJECTS);
            }
            EventFeed feed =
                    new EventFeed(
                            kafka,
                            topics.stream().collect(Collectors.toMap(topic -> topic, _ -> sinceMs)),
                            keys);
            try {
                List<Topic<?>> incomplete = List.copyOf(feed.incompleteTopics());
                feed.drain(sink::accept);
                return incomplete;
            } finally {
                feed.closeIdle();
            }
        });
    }
}
