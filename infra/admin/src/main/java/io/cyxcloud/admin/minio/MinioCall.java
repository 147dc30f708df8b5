package io.cyxcloud.admin.minio;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.cyxcloud.admin.AdminService;
import io.cyxcloud.admin.api.AdminClient;
import io.cyxcloud.admin.api.AdminCluster;
import io.cyxcloud.admin.api.AdminException;
import io.cyxcloud.admin.api.Caller;
import io.cyxcloud.admin.api.Endpoint;
import io.cyxcloud.events.json.Json;
import io.cyxcloud.events.thread.BlockingTask;
import io.cyxcloud.jobs.migration.core.MinioPolicy;
import io.cyxcloud.s3.identity.IdentityFollower;
import io.cyxcloud.s3.identity.UserCredentials;
import io.cyxcloud.s3.protocol.core.Query;
import io.cyxcloud.s3.request.Reply;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One authenticated request, and the admin API as its sender may use it. Changes of identities are
 * authorized at once, but wait for {@link #commit}, so a denied request changes nothing since the
 * last commit. Used by one thread.
 */
final class MinioCall implements AdminClient {
    static final Reply OK = Reply.empty(200);

    final Caller caller;
    final AdminCluster cluster;
    final IdentityFollower identities;
    private final AdminService service;
    private final byte[] body;
    private final Queue<BlockingTask> steps = new ArrayDeque<>();
    private @Nullable PayloadCipher cipher;

    MinioCall(Caller caller, AdminCluster cluster, IdentityFollower identities, byte[] body)
            throws IOException, InterruptedException {
        this.caller = caller;
        this.cluster = cluster;
        this.identities = identities;
        this.body = body;
        this.service = cluster.shared(AdminService.class, () -> AdminService.of(cluster));
        var _ = cluster.shared(UserCredentials.class, identities::credentials);
    }

    @Override
    public <Q extends Record, R> R call(Endpoint<Q, R> endpoint, Q request)
            throws IOException, InterruptedException {
        return service.call(caller, endpoint, () -> request);
    }

    /** Plans a change of an identity. */
    <Q extends Record> void change(Endpoint<Q, ?> endpoint, Q request) {
        plan(endpoint, request, () -> call(endpoint, request));
    }

    /** Plans the creation of an identity, unless it exists. */
    <Q extends Record> void create(Endpoint<Q, ?> endpoint, Q request) {
        create(endpoint, request, () -> {});
    }

    /** Plans a creation, and a step for when the identity exists, as if two scripts run at once. */
    <Q extends Record> void create(Endpoint<Q, ?> endpoint, Q request, BlockingTask ifExists) {
        plan(
                endpoint,
                request,
                () -> {
                    try {
                        var _ = call(endpoint, request);
                    } catch (AdminException e) {
                        if (!e.isDuplicate()) {
                            throw e;
                        }
                        ifExists.run();
                    }
                });
    }

    private <Q extends Record> void plan(Endpoint<Q, ?> endpoint, Q request, BlockingTask step) {
        var _ = service.authorize(caller, endpoint, () -> request);
        steps.add(step);
    }

    /** Makes the planned changes in order, and then any that those have planned. */
    void commit() throws IOException, InterruptedException {
        while (!steps.isEmpty()) {
            steps.remove().run();
        }
    }

    @Override
    public void close() {}

    /** Denies a caller who can use none of the endpoints, before any costly work. */
    void requireAny(Endpoint<?, ?>... endpoints) {
        if (Stream.of(endpoints).noneMatch(one -> AdminService.offers(caller, one))) {
            throw service.deny(caller, endpoints[0], "*");
        }
    }

    /** Returns MinIO's name for root, which is its access key. */
    String rootName() {
        return identities.credentials().rootAccessKey();
    }

    String callerName() {
        return caller.credential().root() ? rootName() : caller.name();
    }

    /**
     * Returns the endpoint for the caller's own keys if they are meant, and else the general one.
     */
    <E> E forKeysOf(String user, E own, E general) {
        return isSelf(user) ? own : general;
    }

    boolean isSelf(String user) {
        return !user.isEmpty() && user.equals(caller.credential().userName());
    }

    /** Returns the values of a query parameter that are not empty. */
    List<String> parameters(String name) {
        return caller.head().query().parameters().stream()
                .filter(one -> one.name().equals(name) && !one.value().isEmpty())
                .map(Query.Parameter::value)
                .toList();
    }

    String parameter(String name) {
        List<String> values = parameters(name);
        if (values.size() != 1) {
            throw AdminException.invalid("give the parameter " + name + " once");
        }
        return values.getFirst();
    }

    /** Returns the body, which may set only the fields that match a pattern. */
    JsonNode body(String fields) {
        return parse(body, fields);
    }

    /** Like {@link #body}. It derives a key, so call {@link #requireAny} first. */
    JsonNode decryptedBody(String fields) throws InterruptedException {
        cipher = PayloadCipher.of(caller.credential().secretKey(), body);
        return parse(cipher.decrypt(body), fields);
    }

    static JsonNode parse(byte[] text, String fields) {
        JsonNode json;
        try {
            json = Json.STRICT.readTree(text);
        } catch (IOException e) {
            json = null; // The parser's message can quote a secret.
        }
        if (json == null || !json.isObject()) {
            throw AdminException.invalid("expected a JSON object without duplicate fields");
        }
        json.forEachEntry((name, value) -> {
            if (!name.matches(fields) && !value.toString().matches("null|0|\"\"|\\[]")) {
                throw AdminException.invalid("the field " + name + " is not supported; remove it");
            }
        });
        return json;
    }

    /** Returns the text of a field, or null if it is absent or empty. */
    static @Nullable String text(JsonNode json, String field) {
        if (json.hasNonNull(field) && !json.path(field).isTextual()) {
            throw AdminException.invalid(field + " must be a string");
        }
        String text = json.path(field).asText("");
        return text.isEmpty() ? null : text;
    }

    static List<String> texts(JsonNode json, String field) {
        return MinioPolicy.elements(json.path(field)).stream().map(JsonNode::asText).toList();
    }

    static boolean isDisabled(@Nullable String status) {
        return switch (Objects.requireNonNullElse(status, "on")) {
            case "on", "enabled" -> false;
            case "off", "disabled" -> true;
            default -> throw AdminException.invalid("the status must be enabled or disabled");
        };
    }

    /** Returns a part of a response that the admin API omits unless an action is allowed. */
    <T> T visible(@Nullable T part, String action) {
        if (part == null) {
            throw caller.denial(action, "*");
        }
        return part;
    }

    static ObjectNode object() {
        return Json.MAPPER.createObjectNode();
    }

    static Reply json(Object value) {
        return new Reply.Document(
                200, Map.of("Content-Type", "application/json"), Json.text(value));
    }

    Reply encrypted(Object value) throws InterruptedException {
        if (cipher == null) {
            // Only the Go client reads the suite that needs no memory.
            boolean isGo =
                    String.valueOf(caller.head().headers().first("user-agent"))
                            .matches(".*madmin-go/[2-9].*");
            cipher =
                    PayloadCipher.create(
                            caller.credential().secretKey(),
                            isGo ? PayloadCipher.PBKDF2_AES : PayloadCipher.ARGON2_AES);
        }
        byte[] message = cipher.encrypt(Json.text(value).getBytes(UTF_8));
        return new Reply.Content(
                200,
                Map.of("Content-Type", "application/octet-stream"),
                message.length,
                sink -> sink.write(Unpooled.wrappedBuffer(message)));
    }
}
