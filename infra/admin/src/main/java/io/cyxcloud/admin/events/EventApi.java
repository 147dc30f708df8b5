package io.cyxcloud.admin.events;

import io.cyxcloud.admin.api.Endpoint;
import io.cyxcloud.admin.api.EventStream;
import io.cyxcloud.admin.api.None;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The endpoints for events. An event is a JSON document as {@code cyxcloud events --json} prints
 * it.
 */
public final class EventApi {
    public record TopicInfo(String name, String description, boolean highVolume) {}

    public record TopicList(List<TopicInfo> topics) {}

    /**
     * Selects events. No topics means all except the high-volume ones. Times are Unix ms, and
     * {@code toMs} is exclusive. {@code activity} selects only changes to objects and buckets, and
     * administrative changes.
     */
    public record EventQuery(
            List<String> topics,
            @Nullable String text,
            @Nullable String bucket,
            @Nullable String disk,
            @Nullable String principal,
            long fromMs,
            @Nullable Long toMs,
            boolean oldestFirst,
            @Nullable String cursor,
            boolean activity) {}

    /** Selects new events, like {@link EventQuery}. */
    public record EventSubscription(
            List<String> topics,
            @Nullable String text,
            @Nullable String bucket,
            @Nullable String disk,
            @Nullable String principal,
            boolean activity) {}

    /**
     * Selects requests, which must match all fields.
     *
     * @param prefix the start of the object key
     * @param user a name or an access key
     * @param operation any of these, as put_object or PutObject
     * @param status any of these, as 403 or 4xx
     */
    public record TraceQuery(
            @Nullable String bucket,
            @Nullable String prefix,
            @Nullable String user,
            List<String> operation,
            List<String> status,
            boolean errors,
            long durationMsMin) {}

    /**
     * A page may be empty although the search continues. It is complete when there is no cursor.
     */
    public record EventPage(List<String> events, @Nullable String cursor) {}

    private static final String ACTION = "admin:ListEvents";

    public static final Endpoint<None, TopicList> TOPICS =
            Endpoint.get(
                    "listTopics",
                    "/events/topics",
                    ACTION,
                    None.class,
                    TopicList.class,
                    "List the topics of the event log.");
    public static final Endpoint<EventQuery, EventPage> SEARCH =
            Endpoint.get(
                    "searchEvents",
                    "/events",
                    ACTION,
                    EventQuery.class,
                    EventPage.class,
                    "Search past events, including the archive.");
    public static final Endpoint<EventSubscription, EventStream> FOLLOW =
            Endpoint.get(
                    "followEvents",
                    "/events/stream",
                    ACTION,
                    EventSubscription.class,
                    EventStream.class,
                    "Follow new events.");
    public static final Endpoint<TraceQuery, EventStream> TRACE =
            Endpoint.get(
                    "traceRequests",
                    "/trace",
                    ACTION,
                    TraceQuery.class,
                    EventStream.class,
                    "Follow the requests to all gateways, with the causes of denials.");

    private EventApi() {}
}
