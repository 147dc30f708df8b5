package io.cyxcloud.server.console;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.cyxcloud.events.identity.AccessKeyRow;
import io.cyxcloud.events.identity.UserRow;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.events.value.VersionName;
import io.cyxcloud.placement.api.Metadata;
import io.cyxcloud.placement.api.OutOfHistoryException;
import io.cyxcloud.server.console.core.EventFilter;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Implements the console API on top of the event log and metadata. */
public final class ClusterApi implements ConsoleApi {
    private static final int USERS_MAX = 1_000;
    private static final JsonNodeFactory JSON = JsonNodeFactory.instance;

    private final StatusPoller poller;
    private final EventBroadcaster events;
    private final ObjectBrowser browser;
    private final PointInTimeView past;
    private final Supplier<List<UserRow>> users;

    /**
     * Creates the API. The caller remains responsible for closing the arguments.
     *
     * @param past reads the same cluster's log
     * @param users supplies all users, sorted by name
     */
    public ClusterApi(
            StatusPoller poller,
            EventBroadcaster events,
            LogHistoryReader past,
            Metadata metadata,
            Supplier<List<UserRow>> users) {
        this.poller = poller;
        this.events = events;
        this.browser = new ObjectBrowser(metadata);
        this.past = new PointInTimeView(past, metadata);
        this.users = users;
    }

    @Override
    public boolean subscribe(EventBroadcaster.Listener listener, EventFilter filter) {
        return events.add(listener, filter);
    }

    @Override
    public void unsubscribe(EventBroadcaster.Listener listener) {
        events.remove(listener);
    }

    @Override
    public Optional<JsonNode> query(String path, Map<String, String> parameters) {
        OptionalLong asOf = asOf(parameters);
        try {
            return answer(path, parameters, asOf);
        } catch (OutOfHistoryException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
    }

    private Optional<JsonNode> answer(
            String path, Map<String, String> parameters, OptionalLong asOf) {
        return switch (path) {
            case "/history" -> Optional.of(past.history());
            case "/status" ->
                    Optional.of(asOf.isPresent() ? past.status(asOf.getAsLong()) : poller.status());
            case "/series" -> Optional.of(poller.series());
            case "/topics" -> Optional.of(topics());
            case "/buckets" -> {
                String prefix = parameters.getOrDefault("prefix", "");
                String after = parameters.getOrDefault("after", "");
                yield Optional.of(
                        asOf.isPresent()
                                ? past.buckets(asOf.getAsLong(), prefix, after)
                                : browser.buckets(prefix, after));
            }
            case "/objects" ->
                    browser.objects(
                                    required(parameters, "bucket"),
                                    parameters.getOrDefault("prefix", ""),
                                    parameters.getOrDefault("after", ""),
                                    asOf)
                            .map(json -> json);
            case "/object" -> object(parameters, asOf).map(json -> json);
            case "/users" -> Optional.of(users());
            default -> Optional.empty();
        };
    }

    private Optional<ObjectNode> object(Map<String, String> parameters, OptionalLong asOf) {
        String bucket = required(parameters, "bucket");
        String key = required(parameters, "key");
        int stream = number(parameters, "stream");
        int chunk = number(parameters, "chunk");
        if (asOf.isPresent()) {
            return browser.objectAsOf(bucket, key, asOf.getAsLong(), stream, chunk);
        }
        VersionName version =
                parameters.containsKey("version")
                        ? VersionName.parse(required(parameters, "version"))
                        : null;
        return browser.object(bucket, key, version, stream, chunk);
    }

    @Override
    public EventFilter filter(Map<String, String> parameters) {
        Set<String> topics =
                Arrays.stream(parameters.getOrDefault("topics", "").split(","))
                        .filter(name -> !name.isEmpty())
                        .collect(Collectors.toSet());
        for (String name : topics) {
            if (Topics.ALL.stream().noneMatch(topic -> topic.baseName().equals(name))) {
                throw new IllegalArgumentException("there is no topic " + name);
            }
        }
        Set<Set<String>> terms = new HashSet<>();
        String node = parameters.getOrDefault("node", "");
        if (!node.isEmpty()) {
            terms.add(Set.of(node));
        }
        String bucket = parameters.getOrDefault("bucket", "");
        if (!bucket.isEmpty()) {
            Set<String> names = new HashSet<>(Set.of(bucket));
            browser.bucketId(bucket).ifPresent(names::add);
            terms.add(names);
        }
        return new EventFilter(topics, terms);
    }

    private static ObjectNode topics() {
        ObjectNode json = JSON.objectNode();
        ArrayNode topics = json.putArray("topics");
        Topics.ALL.forEach(topic ->
                topics.addObject()
                        .put("name", topic.baseName())
                        .put("description", topic.description()));
        return json;
    }

    private ObjectNode users() {
        List<UserRow> all = users.get();
        ObjectNode json = JSON.objectNode();
        json.put("truncated", all.size() > USERS_MAX);
        ArrayNode rows = json.putArray("users");
        for (UserRow user : all.stream().limit(USERS_MAX).toList()) {
            ArrayNode keys =
                    rows.addObject()
                            .put("name", user.name())
                            .put("displayName", user.displayName())
                            .put("ownerId", user.ownerId())
                            .put("createdMs", user.createdMs())
                            .putArray("keys");
            for (AccessKeyRow key : user.keys()) {
                keys.addObject()
                        .put("accessKey", key.accessKey())
                        .put("status", key.status().name())
                        .put("createdMs", key.createdMs());
            }
        }
        return json;
    }

    private static String required(Map<String, String> parameters, String name) {
        String value = parameters.getOrDefault(name, "");
        if (value.isEmpty()) {
            throw new IllegalArgumentException("missing parameter " + name);
        }
        return value;
    }

    /**
     * Parses the {@code asOf} parameter (Unix ms). Returns empty if the request is for the current
     * state.
     */
    private static OptionalLong asOf(Map<String, String> parameters) {
        String value = parameters.getOrDefault("asOf", "");
        if (value.isEmpty()) {
            return OptionalLong.empty();
        }
        if (!value.matches("[0-9]{1,15}") || Long.parseLong(value) > System.currentTimeMillis()) {
            throw new IllegalArgumentException("asOf: expected a past time in Unix ms");
        }
        return OptionalLong.of(Long.parseLong(value));
    }

    private static int number(Map<String, String> parameters, String name) {
        String value = parameters.getOrDefault(name, "0");
        if (!value.matches("[0-9]{1,9}")) {
            throw new IllegalArgumentException(name + ": expected a number");
        }
        return Integer.parseInt(value);
    }
}
