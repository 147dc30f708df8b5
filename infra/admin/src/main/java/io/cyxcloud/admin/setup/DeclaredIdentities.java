package io.cyxcloud.admin.setup;

import io.cyxcloud.admin.api.AdminException;
import io.cyxcloud.admin.identity.PolicyApi;
import io.cyxcloud.admin.identity.UserApi;
import io.cyxcloud.admin.minio.MinioPolicies;
import io.cyxcloud.events.identity.BuiltInPolicy;
import io.cyxcloud.events.identity.EntityKind;
import io.cyxcloud.jobs.migration.CanonicalSettings;
import io.cyxcloud.s3.policy.core.IdentityPolicies;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The policies, groups and users of a setup.
 *
 * @param policies documents by name
 */
record DeclaredIdentities(Map<String, String> policies, List<Holder> groups, List<Holder> users) {
    static final DeclaredIdentities NONE = new DeclaredIdentities(Map.of(), List.of(), List.of());

    /** A user or a group. A null list is left as it is. */
    record Holder(
            String name,
            String location,
            @Nullable List<String> policies,
            @Nullable List<String> groups,
            List<DeclaredKey> keys) {}

    static DeclaredIdentities read(SetupNode root) {
        Map<String, String> policies = new LinkedHashMap<>();
        for (SetupNode node : named(root.at("policies"), EntityKind.POLICY)) {
            node.require(
                    BuiltInPolicy.parse(node.name()).isEmpty(), "a built-in policy has this name");
            policies.put(node.name(), policy(node, EntityKind.POLICY.documentCharsMax()));
        }
        Set<String> accessKeys = new HashSet<>();
        return new DeclaredIdentities(
                policies,
                named(root.at("groups"), EntityKind.GROUP).stream()
                        .map(node -> holder(node, "policies", accessKeys))
                        .toList(),
                named(root.at("users"), EntityKind.USER).stream()
                        .map(node -> holder(node, "policies groups keys", accessKeys))
                        .toList());
    }

    private static List<SetupNode> named(SetupNode section, EntityKind kind) {
        for (SetupNode node : section.entries()) {
            node.require(
                    node.name().matches("[\\w+=,.@-]{1," + kind.nameCharsMax() + "}"),
                    "expected a name of up to %d letters, digits or any of +=,.@_-"
                            .formatted(kind.nameCharsMax()));
        }
        return section.entries();
    }

    static String policy(SetupNode node, int charsMax) {
        String document = node.parse(node.json(), IdentityPolicies::check, "");
        node.require(document.length() <= charsMax, "expected at most " + charsMax + " characters");
        return document;
    }

    private static Holder holder(SetupNode node, String allowed, Set<String> accessKeys) {
        node.allow(allowed);
        List<DeclaredKey> keys = new ArrayList<>();
        for (SetupNode item : node.at("keys").items()) {
            keys.add(DeclaredKey.read(node.name(), item));
            item.at("accessKey")
                    .require(accessKeys.add(keys.getLast().accessKey()), "is declared twice");
        }
        return new Holder(
                node.name(),
                node.location(),
                node.find("policies").map(SetupNode::texts).orElse(null),
                node.find("groups").map(SetupNode::texts).orElse(null),
                keys);
    }

    /** Removals follow all additions, so that a Deny that moves to another policy has no gap. */
    void plan(Plan plan, Plan removals) throws IOException, InterruptedException {
        for (var policy : policies.entrySet()) {
            String name = policy.getKey();
            Optional<PolicyApi.Policy> found = storedPolicy(plan, name);
            if (found.isEmpty()) {
                List<String> parts = minioParts(plan, name);
                plan.require(
                        parts.isEmpty(),
                        "policies." + name,
                        "mc or a migration has stored this policy as %s; declare it under that name"
                                .formatted(String.join(" and ", parts)));
                plan.add(
                        "create policy " + name,
                        PolicyApi.CREATE,
                        new PolicyApi.NewPolicy(name, null, policy.getValue(), null));
            } else if (!CanonicalSettings.isSamePolicy(policy.getValue(), found.get().document())) {
                plan.add(
                        "replace policy " + name,
                        PolicyApi.UPDATE,
                        new PolicyApi.PolicyChange(name, policy.getValue(), null));
            }
        }
        for (Holder group : groups) {
            boolean exists = isStoredGroup(plan, group.name);
            if (!exists) {
                plan.add(
                        "create group " + group.name,
                        UserApi.CREATE_GROUP,
                        new UserApi.Name(group.name));
            }
            planPolicies(plan, removals, EntityKind.GROUP, group, exists);
        }
        for (Holder user : users) {
            UserApi.User found = UserApi.find(plan.admin, user.name);
            if (found == null) {
                plan.add(
                        "create user " + user.name,
                        UserApi.CREATE,
                        new UserApi.NewUser(user.name, null, false));
            }
            planPolicies(plan, removals, EntityKind.USER, user, found != null);
            if (user.groups != null) {
                planGroups(
                        plan,
                        removals,
                        user,
                        user.groups,
                        found == null
                                ? List.of()
                                : visible(found.groups(), "iam:ListGroupsForUser"));
            }
        }
    }

    void planKeys(Plan plan, String callerKey) throws IOException, InterruptedException {
        for (Holder user : users) {
            UserApi.User found = user.keys.isEmpty() ? null : UserApi.find(plan.admin, user.name);
            for (DeclaredKey key : user.keys) {
                key.plan(
                        plan,
                        found == null ? List.of() : visible(found.keys(), "iam:ListAccessKeys"),
                        callerKey);
            }
        }
    }

    private void planPolicies(
            Plan plan, Plan removals, EntityKind kind, Holder holder, boolean exists)
            throws IOException, InterruptedException {
        List<String> names = holder.policies;
        if (names == null) {
            return;
        }
        PolicyApi.Holder api = PolicyApi.of(kind);
        String subject = kind.name().toLowerCase(Locale.ROOT) + " " + holder.name;
        List<String> held = new ArrayList<>();
        List<String> inline = new ArrayList<>();
        if (exists) {
            plan.admin
                    .call(api.list(), new UserApi.Name(holder.name))
                    .policies()
                    .forEach(one -> (one.managed() ? held : inline).add(one.policy()));
        }
        // Deleting one would lose its only copy, and ignoring it would leave its access in place.
        for (String name : inline) {
            plan.require(
                    names.contains(name),
                    holder.location,
                    "%s also has the inline policy %s; list it to keep it, or delete it with 'cyxcloud user policy detach --inline'"
                            .formatted(subject, name));
        }
        List<String> wanted = new ArrayList<>();
        for (String name : names) {
            if (held.contains(name) || policies.containsKey(name)) {
                wanted.add(name);
            } else if (!inline.contains(name)) {
                wanted.addAll(resolve(plan, name, holder.location));
            }
        }
        for (String name : without(wanted, held)) {
            plan.add(
                    "attach policy " + name + " to " + subject,
                    api.attach(),
                    new PolicyApi.Binding(holder.name, name));
        }
        for (String name : without(held, wanted)) {
            removals.add(
                    "detach policy " + name + " from " + subject,
                    api.detach(),
                    new PolicyApi.Binding(holder.name, name));
        }
    }

    /** Returns the stored policies that a name stands for, which may be the one that mc shows. */
    private static List<String> resolve(Plan plan, String name, String location)
            throws IOException, InterruptedException {
        List<String> parts = name.contains(":") ? List.of() : minioParts(plan, name);
        if (BuiltInPolicy.parse(name).isPresent() || storedPolicy(plan, name).isPresent()) {
            plan.require(
                    parts.isEmpty(),
                    location,
                    "two policies are called %s: write %s for the one from mc, or first attach the other with 'cyxcloud user policy attach'"
                            .formatted(name, String.join(", ", parts)));
            return List.of(name);
        }
        PolicyApi.NewPolicy builtIn = MinioPolicies.storedBuiltIn(name).orElse(null);
        if (parts.isEmpty() && builtIn != null) {
            String text = "create policy " + builtIn.name();
            if (plan.steps.stream().noneMatch(step -> step.text().equals(text))) {
                plan.add(text, PolicyApi.CREATE, builtIn);
            }
            return List.of(builtIn.name());
        }
        plan.require(!parts.isEmpty(), location, "there is no policy " + name);
        return parts;
    }

    private static List<String> minioParts(Plan plan, String name)
            throws IOException, InterruptedException {
        return plan.list(PolicyApi.LIST).policies().stream()
                .map(PolicyApi.Policy::name)
                .filter(stored -> !stored.equals(name) && MinioPolicies.nameOf(stored).equals(name))
                .toList();
    }

    private void planGroups(
            Plan plan, Plan removals, Holder user, List<String> wanted, List<String> held)
            throws IOException, InterruptedException {
        for (String name : without(wanted, held)) {
            plan.require(
                    groups.stream().anyMatch(group -> group.name.equals(name))
                            || isStoredGroup(plan, name),
                    user.location,
                    "there is no group " + name);
            plan.add(
                    "add user " + user.name + " to group " + name,
                    UserApi.ADD_MEMBER,
                    new UserApi.Membership(name, user.name));
        }
        for (String name : without(held, wanted)) {
            removals.add(
                    "remove user " + user.name + " from group " + name,
                    UserApi.REMOVE_MEMBER,
                    new UserApi.Membership(name, user.name));
        }
    }

    private static Optional<PolicyApi.Policy> storedPolicy(Plan plan, String name)
            throws IOException, InterruptedException {
        return plan.list(PolicyApi.LIST).policies().stream()
                .filter(policy -> policy.name().equals(name))
                .findFirst();
    }

    private static boolean isStoredGroup(Plan plan, String name)
            throws IOException, InterruptedException {
        return plan.list(UserApi.LIST_GROUPS).groups().stream()
                .anyMatch(group -> group.group().equals(name));
    }

    private static <T> List<T> visible(@Nullable List<T> list, String action) {
        if (list == null) {
            throw AdminException.denied("comparing a user with the file needs " + action);
        }
        return list;
    }

    private static List<String> without(List<String> names, List<String> others) {
        return names.stream().filter(name -> !others.contains(name)).distinct().toList();
    }
}
