package io.cyxcloud.tools.migration;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import io.cyxcloud.admin.minio.MinioNames;
import io.cyxcloud.events.identity.EntityKind;
import io.cyxcloud.events.identity.IdentityLimits;
import io.cyxcloud.events.json.Json;
import io.cyxcloud.jobs.migration.core.MigrationFinding;
import io.cyxcloud.jobs.migration.core.MinioCaller;
import io.cyxcloud.jobs.migration.core.MinioPolicy;
import io.cyxcloud.runtime.error.OperatorException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.jspecify.annotations.Nullable;

/**
 * Reads the zip file of {@code mc admin cluster iam export}, as MinIO 2025-01-20 writes it. A
 * service account becomes an access key of its parent. The key always has a policy that allows only
 * S3, so it cannot manage the parent's other keys or use rights that the parent gets outside S3.
 */
public final class MinioExport {

    /** For the policies of such a user. */
    private static final String HOLDER_POLICY_PREFIX = "minio.key";

    private static final int ENTRY_BYTES_MAX = 16 << 20;

    private final JsonNode users;
    private final JsonNode groups;
    private final JsonNode policies;
    private final JsonNode userPolicies;
    private final JsonNode groupPolicies;
    private final @Nullable String rootUser;
    private final Consumer<MigrationFinding> report;
    private final IdentityPlan plan =
            new IdentityPlan(new TreeMap<>(), new TreeMap<>(), new ArrayList<>());

    /** MinIO's users that are in the plan, by name. */
    private final Map<String, IdentityPlan.Account> parents = new HashMap<>();

    /** The accounts that get service accounts, by the name of their parent in MinIO. */
    private final Map<String, IdentityPlan.Account> holders = new HashMap<>();

    private MinioExport(ZipFile zip, @Nullable String rootUser, Consumer<MigrationFinding> report)
            throws IOException {
        this.users = entry(zip, "users");
        this.groups = entry(zip, "groups");
        this.policies = entry(zip, "policies");
        this.userPolicies = entry(zip, "user_mappings");
        this.groupPolicies = entry(zip, "group_mappings");
        this.rootUser = rootUser;
        this.report = report;
    }

    /**
     * Returns the identities that can be carried over, and reports the others.
     *
     * @param rootUser the export does not name it; null if unknown
     * @throws OperatorException if the file is not such an export
     */
    public static IdentityPlan read(
            Path file, @Nullable String rootUser, Consumer<MigrationFinding> report) {
        try (ZipFile zip = new ZipFile(file.toFile())) {
            if (entry(zip, "policies").isEmpty()) {
                throw new IOException("it has no iam-assets/policies.json");
            }
            return new MinioExport(zip, rootUser, report)
                    .translate(entry(zip, "svcaccts"), entry(zip, "stsuser_mappings"));
        } catch (IOException e) {
            throw new OperatorException(
                    "cannot read %s (%s). Create it with 'mc admin cluster iam export'"
                            .formatted(file, e.getMessage()),
                    e);
        }
    }

    private static JsonNode entry(ZipFile zip, String name) throws IOException {
        ZipEntry entry = zip.getEntry("iam-assets/" + name + ".json");
        if (entry == null) {
            return Json.MAPPER.createObjectNode();
        }
        try (InputStream in = zip.getInputStream(entry)) {
            return Json.MAPPER.readTree(in.readNBytes(ENTRY_BYTES_MAX));
        } catch (JsonProcessingException e) {
            // The parser's message can quote a secret.
            throw new IOException(entry.getName() + " is not valid JSON of at most 16 MiB");
        }
    }

    private IdentityPlan translate(JsonNode serviceAccounts, JsonNode federated) {
        note(
                "users",
                "",
                "unlike in MinIO, ListBuckets shows exactly the buckets that a user may use");
        MinioPolicy.COMMON_DIFFERENCES.forEach(text -> note("users", "", text));
        each(
                "policy",
                policies,
                (name, policy) -> {
                    MinioPolicy translated = MinioPolicy.translate(policy, MinioCaller.USER);
                    translated.losses().forEach(loss -> note("policy", name, loss));
                    plan.policies().putAll(parts(MinioNames.POLICY_PREFIX, name, translated));
                });
        each(
                "group",
                groups,
                (name, group) -> {
                    if (isEnabled(group)) {
                        plan.groups().put(name, managed(attached(groupPolicies, name)));
                    } else {
                        note("group", name, "it is disabled, so it is not imported");
                    }
                });
        each("user", users, this::addUser);
        each("service-account", serviceAccounts, this::addServiceAccount);
        each("user", federated, (_, _) -> requireLocal(false));
        each("user", userPolicies, (name, _) -> requireLocal(users.has(name)));
        each("group", groupPolicies, (name, _) -> requireLocal(groups.has(name)));
        return plan;
    }

    private static void requireLocal(boolean isLocal) {
        if (!isLocal) {
            throw new IllegalArgumentException(
                    "it belongs to an LDAP or OpenID provider; see console.oidcPolicies");
        }
    }

    private void addUser(String name, JsonNode user) {
        List<String> memberships = groupsOf(name);
        requireAtMost(IdentityLimits.GROUPS_PER_USER_MAX, memberships.size(), "groups");
        IdentityPlan.Account account =
                addAccount(name, memberships, managed(attached(userPolicies, name)), Map.of());
        String secret = user.path("secretKey").asText();
        account.keys().add(new IdentityPlan.Key(name, secret, isEnabled(user), null, null));
        parents.put(name, account);
    }

    private IdentityPlan.Account addAccount(
            String name,
            List<String> memberships,
            List<String> managed,
            Map<String, String> inline) {
        var account =
                new IdentityPlan.Account(name, memberships, managed, inline, new ArrayList<>());
        plan.accounts().add(account);
        return account;
    }

    private void addServiceAccount(String name, JsonNode account) {
        String parent = account.path("parent").asText();
        boolean ofRoot = parent.equals(rootUser) && !users.has(parent);
        if (!ofRoot && !users.has(parent)) {
            throw new IllegalArgumentException(
                    "its parent %1$s is not in the export. If that is MinIO's root, add --root-user %1$s"
                            .formatted(parent));
        }
        String policy = keyPolicy(name, account, MinioCaller.serviceAccount(parent, ofRoot));
        // MinIO writes the epoch for no expiry.
        Instant expiry = Instant.parse(account.path("expiration").asText(Instant.EPOCH.toString()));
        List<IdentityPlan.Key> keys =
                holders.computeIfAbsent(parent, ofRoot ? this::addRoot : this::holder).keys();
        requireAtMost(IdentityLimits.KEYS_PER_USER_MAX, keys.size() + 1, "keys of one user");
        keys.add(
                new IdentityPlan.Key(
                        name,
                        account.path("secretKey").asText(),
                        isEnabled(account) && (ofRoot || isEnabled(users.path(parent))),
                        policy,
                        expiry.isAfter(Instant.EPOCH) ? expiry.toEpochMilli() : null));
    }

    private String keyPolicy(String name, JsonNode account, MinioCaller caller) {
        JsonNode own = account.path("sessionPolicy");
        if (own.path("Statement").isEmpty()
                && !account.at("/claims/sa-policy").asText().equals("embedded-policy")) {
            return MinioNames.ALL_OF_S3;
        }
        MinioPolicy translated = MinioPolicy.translate(own, caller);
        translated.losses().forEach(loss -> note("service-account", name, loss));
        String document = translated.withBucketListing().document();
        requireAtMost(
                IdentityLimits.KEY_POLICY_CHARS_MAX, document.length(), "characters of policy");
        return document;
    }

    /** MinIO's root becomes a user without a key of its own. */
    private IdentityPlan.Account addRoot(String name) {
        note("user", name, "loses admin:*: the service accounts of MinIO's root get only S3");
        return addAccount(name, List.of(), List.of(), Map.of("root", MinioNames.ALL_OF_S3));
    }

    /**
     * Returns the user that gets a parent's service accounts. That is the parent, unless its
     * policies treat service accounts differently, which no condition here can.
     */
    private IdentityPlan.Account holder(String parent) {
        IdentityPlan.Account user = parents.get(parent);
        if (user == null) {
            throw new IllegalArgumentException("its parent " + parent + " was not imported");
        }
        List<JsonNode> inherited =
                Stream.concat(
                                attached(userPolicies, parent).stream(),
                                user.groups().stream()
                                        .flatMap(group -> attached(groupPolicies, group).stream()))
                        .distinct()
                        .map(policies::path)
                        .toList();
        if (inherited.stream().allMatch(MinioExport::treatsServiceAccountsAsUsers)) {
            return user;
        }
        String name = parent + MinioNames.HOLDER_SUFFIX;
        if (users.has(name)) {
            throw new IllegalArgumentException(
                    "it needs the user name " + name + ", which is taken");
        }
        MinioPolicy translated =
                MinioPolicy.translate(inherited, MinioCaller.serviceAccount(parent, false));
        Map<String, String> parts = parts(HOLDER_POLICY_PREFIX, parent, translated);
        List<String> managed = attachable(parts.keySet().stream());
        plan.policies().putAll(parts);
        note(
                "user",
                name,
                "it holds the service accounts of %s, whose policies test aws:principaltype"
                        .formatted(parent));
        translated.losses().forEach(loss -> note("user", name, loss));
        return addAccount(name, List.of(), managed, Map.of());
    }

    private static boolean treatsServiceAccountsAsUsers(JsonNode policy) {
        return MinioPolicy.translate(policy, MinioCaller.KEY_OF_USER)
                .equals(MinioPolicy.translate(policy, MinioCaller.USER));
    }

    /** Returns the managed policies that hold a translation: minio-NAME, minio.2-NAME and so on. */
    private static Map<String, String> parts(String prefix, String name, MinioPolicy policy) {
        Map<String, String> parts = new TreeMap<>();
        for (String document : policy.documents(EntityKind.POLICY.documentCharsMax())) {
            String number = parts.isEmpty() ? "" : "." + (parts.size() + 1);
            parts.put(prefix + number + "-" + name, document);
        }
        return parts;
    }

    /** Returns the names here of MinIO's policies. Throws if one of them cannot be imported. */
    private List<String> managed(List<String> names) {
        return attachable(
                names.stream()
                        .flatMap(name -> {
                            MinioPolicy policy =
                                    MinioPolicy.translate(policies.path(name), MinioCaller.USER);
                            return parts(MinioNames.POLICY_PREFIX, name, policy).keySet().stream();
                        }));
    }

    private static List<String> attachable(Stream<String> names) {
        List<String> all = names.toList();
        requireAtMost(IdentityLimits.ATTACHED_MAX, all.size(), "policies");
        return all;
    }

    private static void requireAtMost(int countMax, int count, String what) {
        if (count > countMax) {
            throw new IllegalArgumentException(
                    "it needs %d %s here, and the limit is %d".formatted(count, what, countMax));
        }
    }

    private List<String> groupsOf(String user) {
        return groups.propertyStream()
                .filter(group ->
                        isEnabled(group.getValue())
                                && group.getValue()
                                        .path("members")
                                        .valueStream()
                                        .anyMatch(member -> member.asText().equals(user)))
                .map(Map.Entry::getKey)
                .toList();
    }

    private static List<String> attached(JsonNode mappings, String name) {
        return Stream.of(mappings.path(name).path("policy").asText().split(",", -1))
                .map(String::strip)
                .filter(policy -> !policy.isEmpty())
                .toList();
    }

    private static boolean isEnabled(JsonNode identity) {
        return Set.of("enabled", "on").contains(identity.path("status").asText());
    }

    private void each(String kind, JsonNode all, BiConsumer<String, JsonNode> step) {
        all.forEachEntry((name, value) -> {
            try {
                step.accept(name, value);
            } catch (IllegalArgumentException | DateTimeException e) {
                report.accept(
                        new MigrationFinding(
                                MigrationFinding.Level.PROBLEM,
                                kind,
                                name,
                                "not imported: " + e.getMessage()));
            }
        });
    }

    private void note(String kind, String name, String text) {
        report.accept(new MigrationFinding(MigrationFinding.Level.NOTE, kind, name, text));
    }
}
