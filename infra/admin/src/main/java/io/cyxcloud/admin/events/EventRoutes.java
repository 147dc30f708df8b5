package io.cyxcloud.admin.events;

import io.cyxcloud.admin.api.AdminCluster;
import io.cyxcloud.admin.api.AdminException;
import io.cyxcloud.admin.api.EventStream;
import io.cyxcloud.admin.api.Route;
import io.cyxcloud.events.log.EventFeed;
import io.cyxcloud.events.topic.Topics;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/** Implements the endpoints for events. */
public final class EventRoutes {
    private final AdminCluster cluster;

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
                Route.of(EventApi.FOLLOW, (_, subscription) -> routes.follow(subscription)),
                Route.of(EventApi.TRACE, (_, query) -> routes.trace(query)));
    }

    private EventApi.EventPage search(EventApi.EventQuery query)
            throws IOException, InterruptedException {
        EventFilter filter =
                filter(
                        new EventApi.EventSubscription(
                                query.topics(),
                                query.text(),
                                query.bucket(),
                                query.disk(),
                                query.principal(),
                                query.activity()));
        return LogSearches.of(cluster)
                .run(kafka -> {
                    try (LogSource source = new LogSource(kafka, filter)) {
                        return EventSearch.page(
                                source,
                                query.fromMs(),
                                query.toMs(),
                                query.oldestFirst(),
                                query.cursor());
                    }
                });
    }

    private EventStream follow(EventApi.EventSubscription subscription)
            throws IOException, InterruptedException {
        EventFilter filter = filter(subscription);
        return stream(listener ->
                entry -> {
                    if (filter.includesTopic(entry.topic().baseName())) {
                        PublicEvent.of(
                                        entry.topic(),
                                        entry.position(),
                                        entry.timestampMs(),
                                        entry::value,
                                        entry.isRedacted())
                                .filter(filter::selects)
                                .ifPresent(event -> listener.onEvent(event.line()));
                    }
                });
    }

    private EventStream trace(EventApi.TraceQuery query) throws IOException, InterruptedException {
        var filter = RequestTrace.filter(query);
        if (!cluster.config().gateway().accessLog()) {
            throw AdminException.conflict(
                    "a trace reads the access log; set gateway.accessLog to true");
        }
        return stream(listener -> new RequestTrace(filter, listener));
    }

    private EventStream stream(Function<EventStream.Listener, EventFeed.Sink> sink)
            throws IOException, InterruptedException {
        EventBroadcaster events =
                cluster.shared(
                        EventBroadcaster.class,
                        () -> new EventBroadcaster(cluster.context().kafka()));
        return listener -> {
            if (!events.add(listener, sink.apply(listener))) {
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
        Stream.of(selection.disk(), selection.principal())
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
                Objects.requireNonNullElse(selection.text(), ""),
                selection.activity());
    }
}
