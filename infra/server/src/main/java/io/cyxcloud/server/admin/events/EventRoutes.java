package io.cyxcloud.server.admin.events;

import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.server.admin.api.AdminCluster;
import io.cyxcloud.server.admin.api.AdminException;
import io.cyxcloud.server.admin.api.EventStream;
import io.cyxcloud.server.admin.api.Route;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.kafka.common.KafkaException;

/** Implements the endpoints for events. */
public final class EventRoutes {
    /** Each search has a consumer and a window of events in memory. */
    private static final int SEARCHES_MAX = 4;

    private final AdminCluster cluster;
    private final Semaphore searches = new Semaphore(SEARCHES_MAX);

    private EventRoutes(AdminCluster cluster) {
        this.cluster = cluster;
    }

    public static List<Route<?, ?>> of(AdminCluster cluster) {
        EventRoutes routes = new EventRoutes(cluster);
        return List.of(
                Route.of(
                        EventApi.TOPICS,
                        (_, _) ->
                                new EventApi.TopicList(
                                        Topics.ALL.stream()
                                                .map(topic ->
                                                        new EventApi.TopicInfo(
                                                                topic.baseName(),
                                                                topic.description(),
                                                                Topics.HIGH_VOLUME.contains(topic)))
                                                .toList())),
                Route.of(EventApi.SEARCH, (_, query) -> routes.search(query)),
                Route.of(EventApi.FOLLOW, (_, subscription) -> routes.follow(subscription)));
    }

    private EventApi.EventPage search(EventApi.EventQuery query)
            throws IOException, InterruptedException {
        EventFilter filter =
                filter(
                        new EventApi.EventSubscription(
                                query.topics(),
                                query.text(),
                                query.bucket(),
                                query.node(),
                                query.principal()));
        if (!searches.tryAcquire(10, TimeUnit.SECONDS)) {
            throw AdminException.unavailable("too many searches are running; try again");
        }
        try (LogSource source = new LogSource(cluster.context().history(), filter)) {
            return EventSearch.page(
                    source,
                    query.fromMs(),
                    Objects.requireNonNullElse(query.toMs(), System.currentTimeMillis() + 1),
                    query.oldestFirst(),
                    query.cursor());
        } catch (KafkaException e) {
            throw AdminException.unavailable("the events cannot be read: " + e.getMessage());
        } finally {
            searches.release();
        }
    }

    private EventStream follow(EventApi.EventSubscription subscription)
            throws IOException, InterruptedException {
        EventFilter filter = filter(subscription);
        EventBroadcaster events =
                cluster.shared(
                        EventBroadcaster.class,
                        () -> new EventBroadcaster(cluster.context().kafka()));
        return listener -> {
            if (!events.add(listener, filter)) {
                throw AdminException.unavailable(
                        "too many clients follow the events; close one and try again");
            }
            return () -> events.remove(listener);
        };
    }

    private EventFilter filter(EventApi.EventSubscription selection)
            throws IOException, InterruptedException {
        for (String name : selection.topics()) {
            if (Topics.ALL.stream().noneMatch(topic -> topic.baseName().equals(name))) {
                throw AdminException.invalid("there is no topic " + name);
            }
        }
        Set<Set<String>> terms = new HashSet<>();
        Stream.of(selection.node(), selection.principal())
                .filter(Objects::nonNull)
                .forEach(term -> terms.add(Set.of(term)));
        String bucket = selection.bucket();
        if (bucket != null) {
            Set<String> names = new HashSet<>(Set.of(bucket));
            cluster.metadata()
                    .bucket(bucket)
                    .ifPresent(row -> names.add(row.bucket().value().toString()));
            terms.add(names);
        }
        return new EventFilter(
                Set.copyOf(selection.topics()),
                terms,
                Objects.requireNonNullElse(selection.text(), ""));
    }
}
