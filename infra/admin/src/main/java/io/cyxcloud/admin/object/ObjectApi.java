package io.cyxcloud.admin.object;

import io.cyxcloud.admin.api.Endpoint;
import io.cyxcloud.admin.job.JobApi;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The endpoints that report on one object, as text or, with {@code json}, as JSON Lines. */
public final class ObjectApi {
    public record ShowRequest(String bucket, String key, @Nullable String version, boolean json) {}

    public record Shown(String report) {}

    /** Selects a key's events from a time on, in Unix ms, and optionally those of its shards. */
    public record EventsRequest(
            String bucket, String key, long sinceMs, boolean shards, boolean json) {}

    /** The number of events, and the topics whose oldest records have expired. */
    public record EventsResult(long count, List<String> incompleteTopics) {}

    public static final Endpoint<ShowRequest, Shown> SHOW =
            Endpoint.get(
                            "getObjectReport",
                            "/objects/report",
                            "admin:GetObjectLayout",
                            ShowRequest.class,
                            Shown.class,
                            "Describe a version and the locations of all its shards.")
                    .with(Endpoint.Access.RESOURCE);
    public static final Endpoint<EventsRequest, JobApi.Job> EVENTS =
            Endpoint.post(
                            "listObjectEvents",
                            "/objects/events",
                            "admin:ListObjectEvents",
                            EventsRequest.class,
                            JobApi.Job.class,
                            "Start a job whose output is a key's events, oldest first, with their metadata and tags.")
                    .with(Endpoint.Access.RESOURCE);

    private ObjectApi() {}
}
