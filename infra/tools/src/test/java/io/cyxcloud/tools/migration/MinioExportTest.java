package io.cyxcloud.tools.migration;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.events.identity.EntityKind;
import io.cyxcloud.jobs.migration.core.MigrationFinding;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that identities are imported with their restrictions, or not at all. */
class MinioExportTest {
    private static final String APP = "'app':{'parent':'bob','secretKey':'s','status':'on'}";

    private final List<MigrationFinding> findings = new ArrayList<>();
    @TempDir private Path directory;

    @Test
    void aUserGetsEveryPartOfALongPolicy() throws IOException {
        IdentityPlan plan = read(homes(6_000), APP);

        IdentityPlan.Account bob = plan.accounts().getFirst();
        assertThat(bob.policies()).contains("minio-homes", "minio.2-homes", "minio.11-homes");
        assertThat(bob.keys())
                .extracting(IdentityPlan.Key::accessKey)
                .containsExactly("bob", "app");
        assertThat(plan.policies().values())
                .allMatch(one -> one.length() <= EntityKind.POLICY.documentCharsMax());
    }

    @Test
    void anAccountThatNeedsTooManyPartsIsReported() throws IOException {
        assertThat(read(homes(40_000), APP).accounts()).isEmpty();
        assertThat(problems()).containsExactly("bob", "app");
    }

    @Test
    void aServiceAccountKeepsItsPolicyExpiryAndStatus() throws IOException {
        String account =
                "'app':{'parent':'bob','secretKey':'s','status':'off','expiration':'1970-01-01T00:00:05Z','sessionPolicy':{'Statement':[%s]}}"
                        .formatted(homes(1));
        IdentityPlan.Key key = read(homes(2), account).accounts().getFirst().keys().getLast();

        assertThat(key.enabled()).isFalse();
        assertThat(key.expiresMs()).isEqualTo(5_000);
        assertThat(key.policy()).contains("bucket-0/bob/*").doesNotContain("bucket-1");
        assertThat(problems()).isEmpty();
    }

    @Test
    void theServiceAccountsOfRootShareAUserAndGetOnlyS3() throws IOException {
        String ofRoot = APP.replace("bob", "admin");
        IdentityPlan.Account root =
                read(homes(1), ofRoot + "," + ofRoot.replace("app", "two")).accounts().getLast();

        assertThat(root.name()).isEqualTo("admin");
        assertThat(root.keys())
                .hasSize(2)
                .allSatisfy(key -> assertThat(key.policy()).contains("\"Action\":\"s3:*\""));
    }

    @Test
    void aServiceAccountDoesNotGetWhatOnlyItsParentMayDo() throws IOException {
        String forUsers =
                "{'Effect':'Allow','Action':'s3:*','Resource':'*','Condition':{'StringEquals':{'aws:principaltype':'User'}}}";
        IdentityPlan plan = read(homes(1) + "," + forUsers, APP);

        IdentityPlan.Account holder = plan.accounts().getLast();
        assertThat(holder.name()).isEqualTo("bob+services");
        assertThat(holder.keys()).extracting(IdentityPlan.Key::accessKey).containsExactly("app");
        assertThat(holder.policies()).containsExactly("minio.key-bob");
        assertThat(plan.policies().get("minio.key-bob")).contains("/bob/*").doesNotContain("s3:*");
    }

    private List<String> problems() {
        return findings.stream()
                .filter(one -> one.level() == MigrationFinding.Level.PROBLEM)
                .map(MigrationFinding::key)
                .toList();
    }

    private static String homes(int resourceCount) {
        return IntStream.range(0, resourceCount)
                .mapToObj(i -> "'arn:aws:s3:::bucket-" + i + "/${aws:username}/*'")
                .collect(
                        Collectors.joining(
                                ",",
                                "{'Effect':'Allow','Action':['s3:GetObject'],'Resource':[",
                                "]}"));
    }

    private IdentityPlan read(String statements, String serviceAccounts) throws IOException {
        Map<String, String> entries =
                Map.of(
                        "policies",
                        "{'homes':{'Statement':[%s]}}".formatted(statements),
                        "users",
                        "{'bob':{'secretKey':'bob-secret','status':'enabled'}}",
                        "user_mappings",
                        "{'bob':{'policy':'homes'}}",
                        "svcaccts",
                        "{" + serviceAccounts + "}");
        Path file = directory.resolve("export.zip");
        try (ZipOutputStream zip = new ZipOutputStream(Files.newOutputStream(file))) {
            for (Map.Entry<String, String> entry : entries.entrySet()) {
                zip.putNextEntry(new ZipEntry("iam-assets/" + entry.getKey() + ".json"));
                zip.write(entry.getValue().replace('\'', '"').getBytes(UTF_8));
            }
        }
        return MinioExport.read(file, "admin", findings::add);
    }
}
