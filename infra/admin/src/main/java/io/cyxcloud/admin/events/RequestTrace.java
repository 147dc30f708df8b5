package io.cyxcloud.admin.events;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.cyxcloud.admin.api.AdminException;
import io.cyxcloud.admin.api.EventStream;
import io.cyxcloud.admin.api.MinioEndpoint;
import io.cyxcloud.events.access.AccessRecord;
import io.cyxcloud.events.access.Traffic;
import io.cyxcloud.events.codec.UnknownSchemaException;
import io.cyxcloud.events.disk.RoleReport;
import io.cyxcloud.events.json.Json;
import io.cyxcloud.events.log.EventFeed;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.s3.iam.IamApi;
import io.cyxcloud.s3.protocol.core.Operation;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Passes matching access records to one listener. Requests that it misses are reported as {@code
 * {"dropped": COUNT, "reason": TEXT}}. Confined to the thread of the feed.
 */
final class RequestTrace implements EventFeed.Sink {
    private final Predicate<AccessRecord> filter;
    private final EventStream.Listener listener;
    private long skippedCount;
    private long unloggedCount;
    private long unreadableCount;

    RequestTrace(Predicate<AccessRecord> filter, EventStream.Listener listener) {
        this.filter = filter;
        this.listener = listener;
    }

    /** Returns a query's filter, or throws {@link AdminException} if the query is invalid. */
    static Predicate<AccessRecord> filter(EventApi.TraceQuery query) {
        if (query.durationMsMin() < 0) {
            throw AdminException.invalid("the minimum duration must not be negative");
        }
        if (query.bucket() != null && query.bucket().contains("/")) {
            throw AdminException.invalid(
                    "give only the name of the bucket, and the start of a key as the prefix");
        }
        List<String> operations = query.operation().stream().map(RequestTrace::operation).toList();
        List<String> statuses = query.status().stream().map(RequestTrace::statusPrefix).toList();
        return request ->
                (query.bucket() == null || query.bucket().equals(request.bucket()))
                        && (query.prefix() == null || request.key().startsWith(query.prefix()))
                        && (query.user() == null
                                || query.user().equals(request.user())
                                || query.user().equals(request.accessKey()))
                        && (operations.isEmpty()
                                || operations.stream()
                                        .anyMatch(request.operation()::equalsIgnoreCase))
                        && (statuses.isEmpty()
                                || statuses.stream()
                                        .anyMatch(Integer.toString(request.status())::startsWith))
                        && (!query.errors() || request.hasFailed())
                        && request.durationUs() / 1_000 >= query.durationMsMin();
    }

    private static String operation(String given) {
        Stream<String> names =
                given.startsWith("minio:")
                        ? Stream.of(MinioEndpoint.values()).map(one -> "minio:" + one.operation())
                        : given.contains(":")
                                ? IamApi.operations()
                                : Stream.of(Operation.values()).map(Operation::text);
        List<String> known = names.sorted().toList();
        return known.stream()
                .filter(name -> name.replace("_", "").equalsIgnoreCase(given.replace("_", "")))
                .findFirst()
                .orElseThrow(() ->
                        AdminException.invalid(
                                "unknown operation "
                                        + given
                                        + "; expected one of "
                                        + String.join(", ", known)));
    }

    private static String statusPrefix(String given) {
        if (!given.matches("[1-5]([0-9]{2}|xx)")) {
            throw AdminException.invalid(
                    "invalid status " + given + "; expected one such as 403 or 5xx");
        }
        return given.replace("x", "");
    }

    @Override
    public void accept(EventFeed.Entry entry) {
        try {
            onRecord(entry.value());
        } catch (UnknownSchemaException _) {
            unreadableCount += entry.topic().equals(Topics.ACCESS_LOG) ? 1 : 0;
        }
    }

    /** Role reports arrive every two seconds, so a loss is reported even if no request follows. */
    void onRecord(Object value) {
        if (value instanceof AccessRecord request && filter.test(request)) {
            if (listener.isBehind()) {
                skippedCount++;
            } else {
                ObjectNode json = Json.MAPPER.valueToTree(request);
                json.remove("target"); // A client can put anything into its query.
                listener.onEvent(json.toString());
            }
        } else if (value instanceof RoleReport report) {
            Traffic traffic = report.traffic();
            unloggedCount += traffic == null ? 0 : traffic.unloggedCount();
            unloggedCount = report(unloggedCount, "a gateway did not write them to the access log");
            skippedCount =
                    report(skippedCount, "they arrive faster than they are read; add a filter");
            unreadableCount =
                    report(unreadableCount, "newer software wrote them; upgrade this machine");
        }
    }

    /** Returns the count that remains to be reported. */
    private long report(long count, String reason) {
        if (count == 0 || listener.isBehind()) {
            return count;
        }
        listener.onEvent(
                Json.MAPPER
                        .createObjectNode()
                        .put("dropped", count)
                        .put("reason", reason)
                        .toString());
        return 0;
    }
}
