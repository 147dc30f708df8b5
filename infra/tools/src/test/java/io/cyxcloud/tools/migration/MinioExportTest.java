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

/** Tests that long policies are imported within our limits, or not at all. */
class MinioExportTest {
    private final List<MigrationFinding> findings = new ArrayList<>();

    @Test
    void aUserAndItsServiceAccountGetEveryPartOfALongPolicy(@TempDir Path directory)
            throws IOException {
        IdentityPlan plan = read(directory, 200);

        assertThat(plan.accounts()).hasSize(2);
        assertThat(plan.accounts().get(0).policies())
                .containsExactlyInAnyOrder("minio-homes", "minio.2-homes");
        assertThat(plan.accounts().get(1).policies())
                .containsExactlyInAnyOrder("minio.key-app", "minio.key.2-app");
        assertThat(plan.policies().get("minio.key-app")).contains("/bob/*");
        assertThat(plan.policies().values())
                .allMatch(one -> one.length() <= EntityKind.POLICY.documentCharsMax());
    }

    @Test
    void anAccountThatNeedsTooManyPartsIsReported(@TempDir Path directory) throws IOException {
        assertThat(read(directory, 3_000).accounts()).isEmpty();
        assertThat(findings)
                .filteredOn(one -> one.level() == MigrationFinding.Level.PROBLEM)
                .extracting(MigrationFinding::key)
                .containsExactly("bob", "app");
    }

    private IdentityPlan read(Path directory, int resourceCount) throws IOException {
        String resources =
                IntStream.range(0, resourceCount)
                        .mapToObj(i -> "'arn:aws:s3:::bucket-" + i + "/${aws:username}/*'")
                        .collect(Collectors.joining(","));
        Map<String, String> entries =
                Map.of(
                        "policies",
                        "{'homes':{'Statement':[{'Effect':'Allow','Action':['s3:GetObject'],'Resource':[%s]}]}}"
                                .formatted(resources),
                        "users",
                        "{'bob':{'secretKey':'bob-secret','status':'enabled'}}",
                        "user_mappings",
                        "{'bob':{'policy':'homes'}}",
                        "svcaccts",
                        "{'app':{'parent':'bob','secretKey':'app-secret','status':'on'}}");
        Path file = directory.resolve("export.zip");
        try (ZipOutputStream zip = new ZipOutputStream(Files.newOutputStream(file))) {
            for (Map.Entry<String, String> entry : entries.entrySet()) {
                zip.putNextEntry(new ZipEntry("iam-assets/" + entry.getKey() + ".json"));
                zip.write(entry.getValue().replace('\'', '"').getBytes(UTF_8));
            }
        }
        return MinioExport.read(file, null, findings::add);
    }
}
