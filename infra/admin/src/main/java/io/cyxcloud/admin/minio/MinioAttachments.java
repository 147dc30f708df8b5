package io.cyxcloud.admin.minio;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.cyxcloud.admin.api.AdminException;
import io.cyxcloud.admin.api.Endpoint;
import io.cyxcloud.admin.api.None;
import io.cyxcloud.admin.identity.PolicyApi;
import io.cyxcloud.admin.identity.UserApi;
import io.cyxcloud.events.identity.Entity;
import io.cyxcloud.events.identity.EntityKind;
import io.cyxcloud.s3.protocol.core.IsoTime;
import io.cyxcloud.s3.request.Reply;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The policies of MinIO's users and groups. */
final class MinioAttachments {
    private record Step(String policy, boolean attaches) {}

    private MinioAttachments() {}

    static Reply update(MinioCall call, boolean attaches) throws IOException, InterruptedException {
        call.requireAny(endpoint(EntityKind.USER, attaches), endpoint(EntityKind.GROUP, attaches));
        JsonNode body = call.decryptedBody("policies|user|group");
        List<String> names = MinioCall.texts(body, "policies");
        String user = body.path("user").asText("");
        String group = body.path("group").asText("");
        if (names.isEmpty() || user.isEmpty() == group.isEmpty()) {
            throw AdminException.invalid("give at least one policy, and either a user or a group");
        }
        Entity holder = user.isEmpty() ? Entity.group(group) : Entity.user(user);
        List<String> held = requireAttached(call, holder);
        List<String> changed =
                attaches
                        ? apply(call, holder, held, names, List.of())
                        : apply(call, holder, held, List.of(), names);
        if (changed.isEmpty()) {
            MinioAdmin.awaitEffect(call.identities::awaitCurrent);
            throw new MinioException(
                    400,
                    "XMinioAdminPolicyChangeAlreadyApplied",
                    "The policy change is already in effect.");
        }
        return call.encrypted(
                MinioCall.object()
                        .putPOJO(attaches ? "policiesAttached" : "policiesDetached", changed)
                        .put("updatedAt", IsoTime.format(call.caller.nowMs())));
    }

    static Reply set(MinioCall call) throws IOException, InterruptedException {
        String name = call.parameter("userOrGroup");
        Entity holder =
                call.parameter("isGroup").equals("true") ? Entity.group(name) : Entity.user(name);
        call.requireAny(endpoint(holder.kind(), true));
        String list = String.join(",", call.parameters("policyName"));
        replace(call, holder, requireAttached(call, holder), list);
        return MinioCall.OK;
    }

    /** Replaces the held policies with those in a comma-separated list. */
    static void replace(MinioCall call, Entity holder, List<String> held, String list)
            throws IOException, InterruptedException {
        List<String> names =
                Stream.of(list.split(",", -1))
                        .map(String::strip)
                        .filter(name -> !name.isEmpty())
                        .toList();
        var _ = apply(call, holder, held, names, null);
    }

    /**
     * Returns the policies that it attaches or detaches.
     *
     * @param removed null for all that are not added
     */
    private static List<String> apply(
            MinioCall call,
            Entity holder,
            List<String> held,
            List<String> added,
            @Nullable List<String> removed)
            throws IOException, InterruptedException {
        var policies = new MinioPolicies(call);
        if (removed != null) {
            removed.stream().filter(name -> !held.contains(name)).forEach(policies::requireExists);
        }
        Set<String> wanted = new TreeSet<>();
        for (String name : new TreeSet<>(added)) {
            wanted.addAll(policies.attachable(name));
        }
        List<Step> steps = new ArrayList<>();
        wanted.stream()
                .filter(one -> !held.contains(one))
                .forEach(one -> steps.add(new Step(one, true)));
        held.stream()
                .filter(one ->
                        removed == null
                                ? !wanted.contains(one)
                                : removed.contains(MinioPolicies.nameOf(one)))
                .forEach(one -> steps.add(new Step(one, false)));
        // Steps that restrict come first, so that a failure leaves no Allow without its Deny.
        steps.sort(
                Comparator.comparing(step -> step.attaches() != policies.hasDeny(step.policy())));
        for (Step step : steps) {
            call.change(
                    endpoint(holder.kind(), step.attaches()),
                    new PolicyApi.Binding(holder.name(), step.policy()));
        }
        return MinioPolicies.namesOf(steps.stream().map(Step::policy).toList());
    }

    /** Removes all attached and inline policies. */
    static void clear(MinioCall call, Entity holder) throws IOException, InterruptedException {
        PolicyApi.Holder api = PolicyApi.of(holder.kind());
        for (PolicyApi.HeldPolicy held : held(call, holder)) {
            call.change(
                    held.managed() ? api.detach() : api.delete(),
                    new PolicyApi.Binding(holder.name(), held.policy()));
        }
    }

    /** Returns the stored names of the attached policies. */
    static List<String> attached(MinioCall call, Entity holder)
            throws IOException, InterruptedException {
        return held(call, holder).stream()
                .filter(PolicyApi.HeldPolicy::managed)
                .map(PolicyApi.HeldPolicy::policy)
                .toList();
    }

    /** Like {@link #attached}, but with MinIO's error if the holder does not exist. */
    private static List<String> requireAttached(MinioCall call, Entity holder)
            throws IOException, InterruptedException {
        var _ =
                holder.kind() == EntityKind.USER
                        ? MinioUsers.require(call, holder.name())
                        : MinioGroups.require(call, holder.name());
        return attached(call, holder);
    }

    private static List<PolicyApi.HeldPolicy> held(MinioCall call, Entity holder)
            throws IOException, InterruptedException {
        return call.call(PolicyApi.of(holder.kind()).list(), new UserApi.Name(holder.name()))
                .policies();
    }

    private static Endpoint<PolicyApi.Binding, None> endpoint(EntityKind kind, boolean attaches) {
        return attaches ? PolicyApi.of(kind).attach() : PolicyApi.of(kind).detach();
    }

    /** Lists the attachments of the given users, groups and policies, or else of all policies. */
    static Reply entities(MinioCall call) throws IOException, InterruptedException {
        ObjectNode result =
                MinioCall.object().put("timestamp", IsoTime.format(call.caller.nowMs()));
        Map<String, ObjectNode> byPolicy = new TreeMap<>();
        Function<String, ObjectNode> ofPolicy =
                name ->
                        byPolicy.computeIfAbsent(
                                name,
                                _ ->
                                        MinioCall.object()
                                                .put("policy", name)
                                                .putNull("users")
                                                .putNull("groups"));
        Map<String, ObjectNode> byGroup = new TreeMap<>();
        for (UserApi.Group group : MinioGroups.all(call)) {
            String name = group.group();
            for (String policy : MinioGroups.policies(call, group)) {
                ofPolicy.apply(policy).withArrayProperty("groups").add(name);
                byGroup.computeIfAbsent(name, _ -> MinioCall.object().put("group", name))
                        .withArrayProperty("policies")
                        .add(policy);
            }
        }
        List<String> users = call.parameters("user");
        for (UserApi.User user : MinioUsers.all(call)) {
            List<String> policies = MinioUsers.policies(call, user);
            policies.forEach(
                    one -> ofPolicy.apply(one).withArrayProperty("users").add(user.name()));
            if (users.contains(user.name())) {
                ObjectNode mapping =
                        result.withArrayProperty("userMappings")
                                .addObject()
                                .put("user", user.name())
                                .putPOJO("policies", policies);
                select(mapping, "memberOfMappings", byGroup, MinioUsers.groups(call, user));
            }
        }
        boolean all =
                Stream.of("user", "group", "policy").map(call::parameters).allMatch(List::isEmpty);
        select(result, "groupMappings", byGroup, call.parameters("group"));
        select(
                result,
                "policyMappings",
                byPolicy,
                all ? byPolicy.keySet() : call.parameters("policy"));
        return call.encrypted(result);
    }

    private static void select(
            ObjectNode into, String field, Map<String, ObjectNode> from, Collection<String> names) {
        names.stream()
                .distinct()
                .filter(from::containsKey)
                .forEach(name -> into.withArrayProperty(field).add(from.get(name)));
    }
}
