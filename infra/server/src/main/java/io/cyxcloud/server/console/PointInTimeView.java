package io.cyxcloud.server.console;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.cyxcloud.events.bucket.BucketEvent;
import io.cyxcloud.events.query.MetadataQuery.FindBuckets;
import io.cyxcloud.events.query.MetadataResponse.BucketsResponse;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.events.value.ClusterMap;
import io.cyxcloud.placement.api.Metadata;
import io.cyxcloud.placement.api.RetainedHistory;
import io.cyxcloud.server.console.core.PastBuckets;
import io.cyxcloud.server.status.StatusJson;
import io.cyxcloud.server.status.core.NodesFold;
import java.util.ArrayList;
import java.util.List;

/** Renders the cluster and its buckets at a past point in time as JSON. Blocking; thread-safe. */
final class PointInTimeView {
    /** A node with no heartbeat in this window is shown with its cluster map entry only. */
    private static final long HEARTBEAT_WINDOW_MS = 10_000;

    private final LogHistoryReader log;
    private final Metadata metadata;

    PointInTimeView(LogHistoryReader log, Metadata metadata) {
        this.log = log;
        this.metadata = metadata;
    }

    /** Returns the time range that point-in-time queries can cover. */
    ObjectNode history() {
        RetainedHistory retained = metadata.history();
        return JsonNodeFactory.instance
                .objectNode()
                .put("fromMs", retained.fromMs())
                .put("horizonMs", retained.horizonMs())
                .put("nowMs", System.currentTimeMillis());
    }

    /** Returns the cluster map at a point in time, with the nodes' heartbeats from that time. */
    ObjectNode status(long timeMs) {
        NodesFold nodes = new NodesFold();
        nodes.apply(log.last(Topics.CLUSTER_MAP, timeMs).orElse(ClusterMap.EMPTY));
        log.between(
                Topics.HEARTBEATS,
                timeMs - HEARTBEAT_WINDOW_MS,
                timeMs,
                (_, atMs, heartbeat) -> nodes.apply(heartbeat, atMs));
        ObjectNode json = JsonNodeFactory.instance.objectNode();
        json.put("atMs", timeMs).put("epoch", nodes.map().epoch());
        json.set("nodes", StatusJson.of(nodes.nodes()));
        return json;
    }

    /**
     * One page of the buckets that existed at a time (Unix ms), sorted by name. It covers the names
     * of one page of today's buckets, so it may be short or empty although more pages follow.
     */
    ObjectNode buckets(long timeMs, String prefix, String after) {
        // Read the page first, so that the events include every change after it.
        BucketsResponse page =
                metadata.buckets(new FindBuckets(prefix, after, null, ObjectBrowser.BUCKETS_MAX));
        String last = page.truncated() ? page.rows().getLast().name() : "";
        List<BucketEvent> since = new ArrayList<>();
        log.between(
                Topics.BUCKET_EVENTS,
                timeMs + 1,
                System.currentTimeMillis(),
                (_, _, event) -> {
                    String name = event.name();
                    if (name.startsWith(prefix)
                            && name.compareTo(after) > 0
                            && (last.isEmpty() || name.compareTo(last) <= 0)) {
                        since.add(event);
                    }
                });
        List<PastBuckets.Bucket> found = PastBuckets.before(page.rows(), since);
        ObjectNode json = JsonNodeFactory.instance.objectNode();
        String next =
                found.size() > ObjectBrowser.BUCKETS_MAX
                        ? found.get(ObjectBrowser.BUCKETS_MAX - 1).name()
                        : last;
        json.put("truncated", !next.isEmpty()).put("next", next);
        ArrayNode buckets = json.putArray("buckets");
        for (PastBuckets.Bucket one : found.stream().limit(ObjectBrowser.BUCKETS_MAX).toList()) {
            buckets.add(
                    one.current() == null
                            ? JsonNodeFactory.instance
                                    .objectNode()
                                    .put("name", one.name())
                                    .put("deletedMs", one.deletedMs())
                            : ObjectBrowser.bucket(one.current()));
        }
        return json;
    }
}
