package io.cyxcloud.tools.migration;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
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
 * Reads the zip file of {@code mc admin cluster iam export}, as MinIO 2025-01-20 writes it. A user
 * here has at most two keys and no policy per key, so each service account becomes a user.
 */
public final class MinioExport {
    /** Keeps MinIO's {@code diagnostics} from hiding the built-in policy of that name. */
    private static final String POLICY_PREFIX = "minio";

    /** For the policies of a single service account that are too long to be inline. */
    private static final String OWN_POLICY_PREFIX = "minio.key";

    private static final int ENTRY_BYTES_MAX = 16 << 20;

    /** Leaves room for the inline policies that every service account gets. */
    private static final int OWN_INLINE_CHARS_MAX = EntityKind.USER.inlineCharsMax() - 512;

    private final JsonNode users;
    private final JsonNode groups;
    private final JsonNode policies;
    private final JsonNode userPolicies;
    private final JsonNode groupPolicies;
    private final @Nullable String rootUser;
    private final Consumer<MigrationFinding> report;
    private final IdentityPlan plan =
            new IdentityPlan(new TreeMap<>(), new TreeMap<>(), new ArrayList<>());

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
                    plan.policies().putAll(parts(POLICY_PREFIX, name, translated));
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
        each(
                "user",
                users,
                (name, user) ->
                        plan.accounts()
                                .add(
                                        new IdentityPlan.Account(
                                                name,
                                                user.path("secretKey").asText(),
                                                isEnabled(user),
                                                groupsOf(name),
                                                managed(attached(userPolicies, name)),
                                                Map.of())));
        each(
                "service-account",
                serviceAccounts,
                (name, account) -> plan.accounts().add(serviceAccount(name, account)));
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

    private IdentityPlan.Account serviceAccount(String name, JsonNode account) {
        String parent = account.path("parent").asText();
        boolean ofRoot = parent.equals(rootUser);
        if (!ofRoot && !users.has(parent)) {
            throw new IllegalArgumentException(
                    "its parent %1$s is not in the export. If that is MinIO's root, add --root-user %1$s"
                            .formatted(parent));
        }
        List<String> inherited =
                Stream.concat(
                                attached(userPolicies, parent).stream(),
                                groupsOf(parent).stream()
                                        .flatMap(group -> attached(groupPolicies, group).stream()))
                        .distinct()
                        .toList();
        MinioCaller caller = MinioCaller.serviceAccount(parent, ofRoot);
        Map<String, String> inline = new TreeMap<>();
        List<String> shared = new ArrayList<>();
        List<JsonNode> unshared = new ArrayList<>();
        JsonNode own = account.path("sessionPolicy");
        if (!own.path("Statement").isEmpty()
                || account.at("/claims/sa-policy").asText().equals("embedded-policy")) {
            if (!ofRoot
                    && !ServiceAccountPolicies.areUnrestricted(
                            inherited.stream().map(policies::path).toList())) {
                throw new IllegalArgumentException(
                        "both it and its parent have restricting policies. Create it with 'cyxcloud user', and write one policy for it");
            }
            unshared.add(own);
        } else if (ofRoot) {
            inline.put("root", ServiceAccountPolicies.ALL_OF_S3);
        } else {
            for (String policyName : inherited) {
                JsonNode policy = policies.path(policyName);
                if (MinioPolicy.translate(policy, caller)
                        .equals(MinioPolicy.translate(policy, MinioCaller.USER))) {
                    shared.add(policyName);
                } else {
                    unshared.add(policy);
                }
            }
        }
        MinioPolicy translated = MinioPolicy.translate(unshared, caller);
        translated.losses().forEach(loss -> note("service-account", name, loss));
        Map<String, String> ownManaged = Map.of();
        if (translated.document().length() > OWN_INLINE_CHARS_MAX) {
            ownManaged = parts(OWN_POLICY_PREFIX, name, translated);
        } else if (!translated.statements().isEmpty()) {
            inline.put("own", translated.document());
        }
        List<String> managed =
                attachable(Stream.concat(managed(shared).stream(), ownManaged.keySet().stream()));
        plan.policies().putAll(ownManaged);
        // MinIO writes the epoch for no expiry.
        Instant expiry = Instant.parse(account.path("expiration").asText(Instant.EPOCH.toString()));
        inline.put(
                "service-account",
                ServiceAccountPolicies.limits(expiry.isAfter(Instant.EPOCH) ? expiry : null));
        return new IdentityPlan.Account(
                name,
                account.path("secretKey").asText(),
                isEnabled(account) && (ofRoot || isEnabled(users.path(parent))),
                List.of(),
                managed,
                inline);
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
                            return parts(POLICY_PREFIX, name, policy).keySet().stream();
                        }));
    }

    private static List<String> attachable(Stream<String> names) {
        List<String> all = names.toList();
        if (all.size() > IdentityLimits.ATTACHED_MAX) {
            throw new IllegalArgumentException(
                    "it needs %d policies here, and can have %d. Attach some to a group in MinIO"
                            .formatted(all.size(), IdentityLimits.ATTACHED_MAX));
        }
        return all;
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
