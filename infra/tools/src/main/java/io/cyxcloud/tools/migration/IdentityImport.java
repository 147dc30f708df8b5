package io.cyxcloud.tools.migration;

import io.cyxcloud.admin.api.AdminClient;
import io.cyxcloud.admin.api.AdminException;
import io.cyxcloud.admin.api.Endpoint;
import io.cyxcloud.admin.api.None;
import io.cyxcloud.admin.identity.PolicyApi;
import io.cyxcloud.admin.identity.UserApi;
import io.cyxcloud.admin.minio.MinioNames;
import io.cyxcloud.events.identity.AccessKeyStatus;
import io.cyxcloud.events.identity.EntityKind;
import io.cyxcloud.events.identity.IdentityLimits;
import io.cyxcloud.events.thread.BlockingTask;
import io.cyxcloud.jobs.migration.CanonicalSettings;
import io.cyxcloud.jobs.migration.core.MigrationFinding;
import io.cyxcloud.s3.policy.core.IdentityPolicies;
import io.cyxcloud.s3.protocol.core.S3Exception;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Creates the identities of a plan through the admin API. It only adds, and a second run completes
 * an interrupted one. A user gets its keys last, so they never work without its restrictions.
 * Blocking; for one run.
 */
public final class IdentityImport {
    /** The inline policy that locks an account until its import is complete. */
    private static final String PENDING = "import-pending";

    private static final String DENY_ALL =
            "{\"Statement\":{\"Effect\":\"Deny\",\"Action\":\"*\",\"Resource\":\"*\"}}";

    private static final PolicyApi.Holder USERS = PolicyApi.of(EntityKind.USER);
    private static final PolicyApi.Holder GROUPS = PolicyApi.of(EntityKind.GROUP);

    private final AdminClient client;
    private final boolean dryRun;
    private final boolean addsMissingKeys;
    private final Consumer<MigrationFinding> report;
    private final Set<String> imported = new HashSet<>();
    private int keyCount;

    /**
     * Prepares a run.
     *
     * @param addsMissingKeys whether the users of earlier runs get the keys that they lack
     */
    public IdentityImport(
            AdminClient client,
            boolean dryRun,
            boolean addsMissingKeys,
            Consumer<MigrationFinding> report) {
        this.addsMissingKeys = addsMissingKeys;
        this.client = client;
        this.dryRun = dryRun;
        this.report = report;
    }

    /** Returns the number of the plan's keys that exist afterwards, or would in a dry run. */
    public int run(IdentityPlan plan) throws IOException, InterruptedException {
        Map<String, PolicyApi.Policy> policies =
                client.call(PolicyApi.LIST, None.VALUE).policies().stream()
                        .collect(Collectors.toMap(PolicyApi.Policy::name, policy -> policy));
        for (var policy : plan.policies().entrySet()) {
            attempt(
                    "policy",
                    policy.getKey(),
                    () ->
                            importPolicy(
                                    policy.getKey(),
                                    policy.getValue(),
                                    policies.get(policy.getKey())));
        }
        Map<String, UserApi.Group> groups =
                client.call(UserApi.LIST_GROUPS, None.VALUE).groups().stream()
                        .collect(Collectors.toMap(UserApi.Group::group, group -> group));
        for (var group : plan.groups().entrySet()) {
            attempt(
                    "group",
                    group.getKey(),
                    () ->
                            importGroup(
                                    group.getKey(), group.getValue(), groups.get(group.getKey())));
        }
        for (IdentityPlan.Account account : plan.accounts()) {
            attempt("user", account.name(), () -> importAccount(account));
            if (!imported.contains("user/" + account.name())) {
                for (IdentityPlan.Key key : account.keys()) {
                    attempt("key", key.accessKey(), () -> require("user", List.of(account.name())));
                }
            }
        }
        return keyCount;
    }

    private void importPolicy(String name, String document, PolicyApi.@Nullable Policy existing)
            throws IOException, InterruptedException {
        validate(document);
        if (existing == null) {
            change(
                    PolicyApi.CREATE,
                    new PolicyApi.NewPolicy(name, "Imported from MinIO", document, null));
        } else if (!CanonicalSettings.isSamePolicy(document, existing.document())) {
            throw AdminException.conflict("a different policy has this name");
        }
    }

    private void importGroup(String name, List<String> policies, UserApi.@Nullable Group existing)
            throws IOException, InterruptedException {
        require("policy", policies);
        if (existing == null) {
            change(UserApi.CREATE_GROUP, new UserApi.Name(name));
        } else {
            List<String> held =
                    client.call(GROUPS.list(), new UserApi.Name(name)).policies().stream()
                            .map(PolicyApi.HeldPolicy::policy)
                            .toList();
            // Merging would give the members of one group the other's permissions.
            if (!policies.containsAll(held)
                    || (!held.containsAll(policies) && !List.of().equals(existing.members()))) {
                throw AdminException.conflict("a group with other policies has this name");
            }
        }
        for (String policy : policies) {
            change(GROUPS.attach(), new PolicyApi.Binding(name, policy));
        }
    }

    private void importAccount(IdentityPlan.Account account)
            throws IOException, InterruptedException {
        String name = account.name();
        require("policy", account.policies());
        require("group", account.groups());
        for (String document : account.inline().values()) {
            validate(document);
        }
        UserApi.User existing = UserApi.find(client, name);
        if (existing == null) {
            change(
                    UserApi.CREATE,
                    new UserApi.NewUser(name, name + MinioNames.DISPLAY_SUFFIX, false));
        } else if (!existing.displayName().equals(name + MinioNames.DISPLAY_SUFFIX)) {
            throw AdminException.conflict("another user has this name");
        }
        List<UserApi.Key> held = existing == null ? null : existing.keys();
        Set<String> present =
                held == null
                        ? Set.of()
                        : held.stream().map(UserApi.Key::accessKey).collect(Collectors.toSet());
        if (existing != null
                && client.call(USERS.list(), new UserApi.Name(name)).policies().stream()
                        .noneMatch(policy -> policy.policy().equals(PENDING))) {
            note("user", name, "it was imported earlier, and is not updated");
            importKeys(account, present, addsMissingKeys);
            return;
        }
        change(USERS.put(), new PolicyApi.Inline(name, PENDING, DENY_ALL));
        for (var inline : account.inline().entrySet()) {
            change(USERS.put(), new PolicyApi.Inline(name, inline.getKey(), inline.getValue()));
        }
        for (String policy : account.policies()) {
            change(USERS.attach(), new PolicyApi.Binding(name, policy));
        }
        for (String group : account.groups()) {
            change(UserApi.ADD_MEMBER, new UserApi.Membership(group, name));
        }
        importKeys(account, present, true);
        change(USERS.delete(), new PolicyApi.Binding(name, PENDING));
    }

    private void importKeys(IdentityPlan.Account account, Set<String> present, boolean mayAdd)
            throws IOException, InterruptedException {
        for (IdentityPlan.Key key : account.keys()) {
            Long expiresMs = key.expiresMs();
            if (present.contains(key.accessKey())) {
                keyCount++;
            } else if (expiresMs != null && expiresMs <= System.currentTimeMillis()) {
                note("key", key.accessKey(), "it has expired, so it is not imported");
            } else {
                attempt("key", key.accessKey(), () -> importKey(account.name(), key, mayAdd));
            }
        }
    }

    private void importKey(String user, IdentityPlan.Key key, boolean mayAdd)
            throws IOException, InterruptedException {
        IdentityLimits.accessKeyProblem(key.accessKey())
                .ifPresent(problem -> {
                    throw AdminException.invalid(problem);
                });
        String policy = key.policy();
        if (policy != null) {
            validate(policy);
        }
        if (!mayAdd) {
            throw AdminException.conflict(
                    "its user was imported earlier, so it may have been revoked here. To add it, use --missing-keys");
        }
        change(
                UserApi.CREATE_KEY,
                new UserApi.NewKey(
                        user,
                        key.accessKey(),
                        key.secret(),
                        policy,
                        key.expiresMs(),
                        key.enabled() ? AccessKeyStatus.ACTIVE : AccessKeyStatus.INACTIVE));
        keyCount++;
    }

    private void note(String kind, String name, String text) {
        report.accept(new MigrationFinding(MigrationFinding.Level.NOTE, kind, name, text));
    }

    private static void validate(String document) {
        try {
            var _ = IdentityPolicies.check(document);
        } catch (S3Exception e) {
            throw AdminException.invalid(e.text());
        }
    }

    private void require(String kind, List<String> names) {
        for (String name : names) {
            if (!imported.contains(kind + "/" + name)) {
                throw AdminException.conflict("its %s %s was not imported".formatted(kind, name));
            }
        }
    }

    private <Q extends Record> void change(Endpoint<Q, ?> endpoint, Q request)
            throws IOException, InterruptedException {
        if (!dryRun) {
            var _ = client.call(endpoint, request);
        }
    }

    private void attempt(String kind, String name, BlockingTask step)
            throws IOException, InterruptedException {
        try {
            step.run();
            imported.add(kind + "/" + name);
            if (dryRun) {
                report.accept(
                        new MigrationFinding(MigrationFinding.Level.PLANNED, kind, name, "import"));
            }
        } catch (AdminException e) {
            if (e.status() >= 500) {
                throw e;
            }
            report.accept(
                    new MigrationFinding(
                            MigrationFinding.Level.PROBLEM,
                            kind,
                            name,
                            "not imported: " + e.getMessage()));
        }
    }
}
