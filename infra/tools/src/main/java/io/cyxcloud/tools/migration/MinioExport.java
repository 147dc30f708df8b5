package io.cyxcloud.tools.migration;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import io.cyxcloud.events.json.Json;
import io.cyxcloud.jobs.migration.core.MigrationFinding;
import io.cyxcloud.runtime.error.OperatorException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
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
    private static final String POLICY_PREFIX = "minio-";

    private static final int ENTRY_BYTES_MAX = 16 << 20;
    private static final Pattern USER_VARIABLE = Pattern.compile("\\$\\{aws:user(name|id)}");
    private static final Pattern USER_KEY = Pattern.compile("(?i)aws:user(name|id)");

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
                "unlike in MinIO, a user may create buckets unless a policy denies s3:CreateBucket");
        each(
                "policy",
                policies,
                (name, policy) -> {
                    MinioPolicies.Translation translation = MinioPolicies.translate(policy);
                    if (translation.dropsActions()) {
                        note(
                                "policy",
                                name,
                                "only its S3 actions are imported; attach 'administrator' or 'diagnostics' for the others");
                    }
                    if (translation.document() != null) {
                        // In MinIO, a user's id is its name.
                        plan.policies()
                                .put(
                                        POLICY_PREFIX + name,
                                        translation
                                                .document()
                                                .replace("aws:userid", "aws:username"));
                    }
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
        Map<String, String> inline = new TreeMap<>();
        List<String> managed = new ArrayList<>();
        JsonNode own = account.path("sessionPolicy");
        if (!own.path("Statement").isEmpty()
                || account.at("/claims/sa-policy").asText().equals("embedded-policy")) {
            if (!ofRoot
                    && !MinioPolicies.areUnrestricted(
                            inherited.stream().map(policies::path).toList())) {
                throw new IllegalArgumentException(
                        "both it and its parent have restricting policies. Create it with 'cyxcloud user', and write one policy for it");
            }
            String document = MinioPolicies.translate(own).document();
            if (document != null) {
                inline.put("own", asParent(document, parent));
            }
        } else if (ofRoot) {
            inline.put("root", MinioPolicies.ALL_OF_S3);
        } else {
            for (String policy : managed(inherited)) {
                String document = Objects.requireNonNull(plan.policies().get(policy));
                if (USER_KEY.matcher(document).find()) {
                    inline.put(policy, asParent(document, parent));
                } else {
                    managed.add(policy);
                }
            }
        }
        // MinIO writes the epoch for no expiry.
        Instant expiry = Instant.parse(account.path("expiration").asText(Instant.EPOCH.toString()));
        inline.put(
                "service-account",
                MinioPolicies.serviceLimits(expiry.isAfter(Instant.EPOCH) ? expiry : null));
        return new IdentityPlan.Account(
                name,
                account.path("secretKey").asText(),
                isEnabled(account) && (ofRoot || isEnabled(users.path(parent))),
                List.of(),
                managed,
                inline);
    }

    /** MinIO evaluates a service account's policies with its parent's name. */
    private static String asParent(String document, String parent) {
        String replaced =
                USER_VARIABLE.matcher(document).replaceAll(Matcher.quoteReplacement(parent));
        if (USER_KEY.matcher(replaced).find() || !parent.matches("[\\w+=,.@-]+")) {
            throw new IllegalArgumentException(
                    "a policy depends on its parent's name in a way that cannot be translated");
        }
        return replaced;
    }

    /**
     * Returns the names here of those policies that have S3 actions. Throws if one is
     * untranslatable.
     */
    private List<String> managed(List<String> names) {
        return names.stream()
                .filter(name -> MinioPolicies.translate(policies.path(name)).document() != null)
                .map(name -> POLICY_PREFIX + name)
                .toList();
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
