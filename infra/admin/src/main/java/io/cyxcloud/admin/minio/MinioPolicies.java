package io.cyxcloud.admin.minio;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.cyxcloud.admin.api.AdminException;
import io.cyxcloud.admin.api.None;
import io.cyxcloud.admin.identity.PolicyApi;
import io.cyxcloud.admin.identity.UserApi;
import io.cyxcloud.admin.minio.StoredDocuments.Stored;
import io.cyxcloud.s3.policy.core.PolicyRequest;
import io.cyxcloud.s3.request.Reply;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The managed policies under MinIO's names, as of one request. The policy NAME is stored as
 * minio-NAME, and a migration may have continued it in minio.2-NAME. Other policies keep their
 * names.
 */
public final class MinioPolicies {
    private static final Pattern PREFIX =
            Pattern.compile("^" + MinioNames.POLICY_PREFIX + "(\\.\\d+)?-");

    /** The actions of MinIO's built-in policies. Each is stored when it is first attached. */
    private static final Map<String, List<String>> BUILT_IN =
            Map.of(
                    "readwrite",
                    List.of("s3:*"),
                    "readonly",
                    List.of("s3:GetBucketLocation", "s3:GetObject"),
                    "writeonly",
                    List.of("s3:PutObject"),
                    "diagnostics",
                    List.of("admin:ServerInfo"),
                    "consoleAdmin",
                    List.of("admin:*", "kms:*", "s3:*"));

    private final MinioCall call;
    private final Map<String, List<PolicyApi.Policy>> byName;

    /**
     * Omits our built-in policies: if a script fails to create its read-only, ours must not stand
     * in.
     */
    MinioPolicies(MinioCall call) throws IOException, InterruptedException {
        this.call = call;
        this.byName =
                call.call(PolicyApi.LIST, None.VALUE).policies().stream()
                        .filter(policy -> !policy.builtIn())
                        .collect(Collectors.groupingBy(policy -> nameOf(policy.name())));
    }

    /** Returns the stored form of one of MinIO's built-in policies; empty for any other name. */
    public static Optional<PolicyApi.NewPolicy> storedBuiltIn(String name) {
        return Optional.of(name)
                .filter(BUILT_IN::containsKey)
                .map(_ -> stored(name, StoredDocuments.ofPolicy(builtIn(name))));
    }

    /** Returns the name under which MinIO's clients know a stored policy. */
    public static String nameOf(String stored) {
        return PREFIX.matcher(stored).replaceFirst("");
    }

    static List<String> namesOf(List<String> stored) {
        return stored.stream().map(MinioPolicies::nameOf).distinct().sorted().toList();
    }

    static Reply put(MinioCall call) throws IOException, InterruptedException {
        call.requireAny(PolicyApi.CREATE, PolicyApi.UPDATE);
        String name = call.parameter("name");
        if (name.contains(",")) {
            throw AdminException.invalid("the name of a policy must not contain a comma");
        }
        Stored policy = StoredDocuments.ofPolicy(call.body(".*"));
        List<PolicyApi.Policy> parts = new MinioPolicies(call).parts(name);
        if (parts.isEmpty()) {
            call.create(
                    PolicyApi.CREATE,
                    stored(name, policy),
                    () -> update(call, new MinioPolicies(call).parts(name), policy));
        }
        update(call, parts, policy);
        return MinioCall.OK;
    }

    /** Puts a document into the first part, and empties the others. */
    private static void update(MinioCall call, List<PolicyApi.Policy> parts, Stored document) {
        Stored policy = document;
        for (PolicyApi.Policy part : parts) {
            // An update restarts the time from which the policy's users may read the past.
            if (!policy.document().equals(part.document())
                    || !policy.source().equals(part.source())) {
                call.change(
                        PolicyApi.UPDATE,
                        new PolicyApi.PolicyChange(
                                part.name(), policy.document(), policy.source()));
            }
            policy = new Stored(StoredDocuments.NOTHING, "");
        }
    }

    static Reply remove(MinioCall call) throws IOException, InterruptedException {
        call.requireAny(PolicyApi.DELETE);
        String name = call.parameter("name");
        List<PolicyApi.Policy> parts = new MinioPolicies(call).parts(name);
        if (BUILT_IN.containsKey(name)) {
            throw AdminException.invalid(
                    "the policy " + name + " is built in, and cannot be removed");
        }
        if (parts.stream().anyMatch(part -> part.attachmentCount() > 0)) {
            throw new MinioException(
                    400, "XMinioIAMPolicyInUse", "The policy is in use. Detach it first.");
        }
        for (PolicyApi.Policy part : parts) {
            call.change(PolicyApi.DELETE, new UserApi.Name(part.name()));
        }
        return MinioCall.OK;
    }

    static Reply list(MinioCall call) throws IOException, InterruptedException {
        var policies = new MinioPolicies(call);
        Map<String, JsonNode> all = new TreeMap<>();
        Stream.concat(BUILT_IN.keySet().stream(), policies.byName.keySet().stream())
                .forEach(name -> all.put(name, policies.shown(name)));
        return MinioCall.json(all);
    }

    static Reply info(MinioCall call) throws IOException, InterruptedException {
        String name = call.parameter("name");
        JsonNode policy = new MinioPolicies(call).shown(name);
        return MinioCall.json(
                call.parameters("v").isEmpty()
                        ? policy
                        : Map.of("PolicyName", name, "Policy", policy));
    }

    void requireExists(String name) {
        if (!byName.containsKey(name) && !BUILT_IN.containsKey(name)) {
            throw MinioException.missing("Policy", name);
        }
    }

    /**
     * Returns the stored policies that make up a policy, and stores a built-in one if necessary.
     */
    List<String> attachable(String name) {
        if (!parts(name).isEmpty()) {
            return parts(name).stream().map(PolicyApi.Policy::name).toList();
        }
        call.create(PolicyApi.CREATE, stored(name, StoredDocuments.ofPolicy(builtIn(name))));
        return List.of(MinioNames.POLICY_PREFIX + "-" + name);
    }

    boolean hasDeny(String stored) {
        return parts(nameOf(stored)).stream()
                .anyMatch(part ->
                        part.name().equals(stored)
                                && String.valueOf(part.document()).contains("\"Deny\""));
    }

    private static PolicyApi.NewPolicy stored(String name, Stored policy) {
        return new PolicyApi.NewPolicy(
                MinioNames.POLICY_PREFIX + "-" + name,
                "Written for MinIO",
                policy.document(),
                policy.source());
    }

    /** A policy with the prefix hides one without it. */
    private List<PolicyApi.Policy> parts(String name) {
        List<PolicyApi.Policy> all = byName.getOrDefault(name, List.of());
        return all.stream().filter(part -> all.size() == 1 || !part.name().equals(name)).toList();
    }

    private JsonNode shown(String name) {
        List<Stored> documents =
                parts(name).stream()
                        .map(part ->
                                new Stored(
                                        call.visible(part.document(), "iam:GetPolicyVersion"),
                                        Objects.toString(part.source(), "")))
                        .toList();
        return documents.isEmpty() ? builtIn(name) : StoredDocuments.shown(documents);
    }

    static JsonNode builtIn(String name) {
        List<String> actions = BUILT_IN.get(name);
        if (actions == null) {
            throw MinioException.missing("Policy", name);
        }
        ObjectNode policy = MinioCall.object().put("Version", "2012-10-17");
        // MinIO's parser does not accept the actions of two services in one statement.
        for (String service :
                actions.stream().map(one -> one.split(":", 2)[0]).distinct().toList()) {
            ObjectNode statement =
                    policy.withArrayProperty("Statement").addObject().put("Effect", "Allow");
            actions.stream()
                    .filter(one -> one.startsWith(service))
                    .forEach(statement.putArray("Action")::add);
            if (service.equals("s3")) {
                statement.putArray("Resource").add(PolicyRequest.arn("*"));
            }
        }
        return policy;
    }
}
