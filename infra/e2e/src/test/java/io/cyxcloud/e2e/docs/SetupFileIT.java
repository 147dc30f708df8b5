package io.cyxcloud.e2e.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.testkit.cluster.Commands;
import io.cyxcloud.testkit.cluster.MachineCluster;
import io.cyxcloud.testkit.cluster.SharedCluster;
import io.cyxcloud.testkit.cluster.TestBucketClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Gatherers;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Tests the example and the rules of the page on setup files. */
@ExtendWith(SharedCluster.class)
class SetupFileIT {
    private static final String UNCHANGED = "No changes.\n";

    private final MachineCluster cluster;
    private final TestBucketClient objects;
    private final Path file;

    SetupFileIT(MachineCluster cluster, TestBucketClient objects, @TempDir Path directory) {
        this.cluster = cluster;
        this.objects = objects;
        this.file = directory.resolve("setup.yaml");
    }

    @Test
    void threeRunsApplyTheExampleAtOnce() throws Exception {
        String example =
                MarkdownPage.read(MarkdownPage.ROOT.resolve("docs/operations/setup-file.md"))
                        .blocks()
                        .getFirst()
                        .text()
                        .replace("{env: THUMBNAILS_TOKEN}", "hidden-token");
        Files.writeString(file.resolveSibling("shop.secret"), "hidden-secret\n");
        assertThat(apply(0, example, "--dry-run"))
                .contains("create key shop-web", "(public)", "(expires objects)")
                .doesNotContain("hidden");
        assertThat(objects.client().listBuckets().join().toString()).doesNotContain("shop-assets");

        Stream.of(1, 2, 3).gather(Gatherers.mapConcurrent(3, _ -> run(0))).forEach(_ -> {});

        assertThat(run(0)).isEqualTo(UNCHANGED);
        assertThat(
                        objects.client()
                                .getObjectLockConfiguration(b -> b.bucket("shop-invoices"))
                                .join()
                                .toString())
                .contains("GOVERNANCE", "Years=1");
        assertThat(apply(1, "buckets: {shop-invoices: {objectLock: false}}"))
                .contains("cannot be turned off");
        assertThat(
                        apply(
                                        0,
                                        """
                                        buckets:
                                          shop-assets: {public: false, cors: []}
                                          shop-uploads: {notifications: []}
                                        users: {shop: {groups: []}}
                                        """)
                                .lines())
                .containsExactly(
                        "remove cors of bucket shop-assets",
                        "remove policy of bucket shop-assets",
                        "replace notification of bucket shop-uploads",
                        "remove user shop from group shop-services",
                        "Made 4 changes.");
        assertThat(apply(0, example, "--dry-run")).endsWith("Would make 4 changes.\n");
    }

    @Test
    void storedObjectsArePutAtRiskOnlyOnRequest() throws IOException {
        objects.put("k", 1);
        apply(
                0,
                "buckets: {NAME: {versioning: true, lifecycle: [{transitionDays: {GLACIER: 90}}]}}");
        String rules = "buckets: {NAME: {lifecycle: [{tags: {a: b}, %s}]}}";
        assertThat(apply(1, "buckets: {NAME: {versioning: false}}")).contains("--accept-loss");
        assertThat(apply(1, rules.formatted("expireDays: 900"))).contains("--accept-loss");
        run(0, "--accept-loss");
        assertThat(run(0)).isEqualTo(UNCHANGED);
        assertThat(apply(1, rules.formatted("expireNoncurrentDays: 9, keepNoncurrent: 2")))
                .contains("--accept-loss");
    }

    @Test
    void aDeclaredKeyEncryptsTheNextUpload() throws IOException {
        assertThat(apply(0, "encryptionKeys: [NAME]\nbuckets: {NAME: {encryption: {key: NAME}}}"))
                .contains("create encryption key");
        objects.put("k", 1);
        assertThat(
                        objects.client()
                                .headObject(b -> b.bucket(objects.name()).key("k"))
                                .join()
                                .ssekmsKeyId())
                .endsWith(objects.name());
        assertThat(run(0)).isEqualTo(UNCHANGED);
    }

    @Test
    void unknownNamesPreventEveryChange() throws IOException {
        assertThat(
                        apply(
                                1,
                                """
                                users: {NAME: {policies: [absent], groups: [absent]}}
                                buckets:
                                  NAME:
                                    encryption: {key: absent}
                                    notifications: [{target: absent, events: ["s3:ObjectCreated:*"]}]
                                """))
                .contains(
                        "no policy absent",
                        "no group absent",
                        "no target absent",
                        "keys create absent")
                .doesNotContain("create user");
    }

    @Test
    void anInlinePolicyIsNeitherDeletedNorKeptSilently() throws IOException {
        Path document =
                Files.writeString(
                        file.resolveSibling("all.json"),
                        """
                        {"Statement": {"Effect": "Allow", "Action": "s3:*", "Resource": "*"}}
                        """);
        String name = objects.name();
        apply(0, "{users: {NAME: {}}, groups: {NAME: {}}}");
        command("user policy attach %s own --inline %s".formatted(name, document));
        command("user policy attach %s shared --group --inline %s".formatted(name, document));
        String lists = "{users: {NAME: {policies: [%s]}}, groups: {NAME: {policies: [%s]}}}";
        assertThat(apply(1, lists.formatted("", "")))
                .contains("inline policy own", "inline policy shared");
        assertThat(apply(0, lists.formatted("own", "shared"))).isEqualTo(UNCHANGED);
    }

    @Test
    void aTargetInTheServersSettingsCanBeUsedButNotReplaced() throws IOException {
        assertThat(apply(1, "targets: {hook: {address: 'http://127.0.0.1:9/other'}}"))
                .contains("settings or environment define the target hook");
        apply(
                0,
                "buckets: {NAME: {notifications: [{target: hook, events: ['s3:ObjectCreated:*']}]}}");
        assertThat(run(0)).isEqualTo(UNCHANGED);
    }

    @Test
    void aBucketThatItsBlockKeepsPrivateIsNotReportedAsPublic() throws IOException {
        objects.client()
                .putPublicAccessBlock(b ->
                        b.bucket(objects.name())
                                .publicAccessBlockConfiguration(c -> c.restrictPublicBuckets(true)))
                .join();
        assertThat(apply(1, "buckets: {NAME: {public: true}}"))
                .contains("keeps the bucket private");
        assertThat(apply(0, "buckets: {NAME: {public: false}}")).isEqualTo(UNCHANGED);
    }

    @Test
    void aKeyFollowsTheFileAndItsPoliciesBindIt() throws IOException {
        String user =
                "users: {NAME: {policies: [administrator, NAME], keys: [{accessKey: NAME, %s}]}}\n"
                        + "policies: {NAME: {Statement: {Effect: Deny, Action: 's3:PutBucketTagging', Resource: '*'}}}";
        apply(0, user.formatted("secret: first-secret"));
        assertThat(apply(0, user.formatted("secret: second-secret"))).contains("change key");
        assertThat(run(0)).isEqualTo(UNCHANGED);
        System.setProperty("aws.accessKeyId", objects.name());
        System.setProperty("aws.secretAccessKey", "second-secret");
        try {
            String remote = "--endpoint=" + cluster.endpoint();
            Awaitility.await()
                    .atMost(Duration.ofMinutes(1))
                    .untilAsserted(() -> assertThat(run(0, remote)).isEqualTo(UNCHANGED));
            assertThat(apply(1, user.formatted("secret: third-secret"), remote))
                    .contains("use another key");
            assertThat(apply(1, "buckets: {NAME: {tags: {a: b}}}", remote))
                    .contains("cannot set tagging", "AccessDenied");
        } finally {
            System.clearProperty("aws.accessKeyId");
            System.clearProperty("aws.secretAccessKey");
        }
        assertThat(
                        apply(
                                0,
                                user.formatted(
                                        "secret: second-secret, expires: '2020-01-01T00:00:00Z'")))
                .contains("disable expired key");
        assertThat(apply(0, user.formatted("secret: second-secret"))).isEqualTo(UNCHANGED);
        assertThat(apply(0, user.formatted("secret: second-secret, enabled: true")))
                .contains("enable key");
    }

    @Test
    void aNewSecretKeepsTheLimitsAndStatusOfItsKey() throws IOException {
        String user = "users: {NAME: {keys: [{accessKey: NAME, secret: %s}]}}";
        String limits =
                ", enabled: false, expires: '2999-01-01T00:00:00Z', policy: {Statement: {Effect: Deny, Action: '*', Resource: '*'}}";
        apply(0, user.formatted("first-secret" + limits));
        assertThat(apply(0, user.formatted("second-secret"))).contains("change key");
        assertThat(run(0)).isEqualTo(UNCHANGED);
        assertThat(apply(0, user.formatted("second-secret" + limits))).isEqualTo(UNCHANGED);
        assertThat(apply(0, user.formatted("second-secret, policy: {}, expires: never")))
                .contains("change key");
        assertThat(run(0)).isEqualTo(UNCHANGED);
    }

    @Test
    void policiesHaveTheNamesThatMcShows() throws IOException {
        String deny = ": {Statement: {Effect: Deny, Action: '*', Resource: '*'}}";
        apply(0, "policies: {minio-NAME@, minio-NAME-2@, NAME-2@}".replace("@", deny));
        assertThat(apply(0, "users: {NAME: {policies: [NAME, writeonly]}}"))
                .contains("attach policy minio-" + objects.name(), "attach policy minio-writeonly");
        assertThat(run(0)).isEqualTo(UNCHANGED);
        assertThat(apply(1, "policies: {NAME" + deny + "}")).contains("under that name");
        assertThat(apply(1, "users: {NAME: {policies: [NAME-2]}}")).contains("two policies");
    }

    @Test
    void aUserOrGroupStaysDisabledUntilItIsEnabled() throws IOException {
        apply(0, "{users: {NAME: {}}, groups: {NAME: {}}}");
        for (String status : List.of("disabled", "enabled")) {
            String update = "user update %s --status %s".formatted(objects.name(), status);
            command(update);
            command(update + " --group");
            assertThat(run(0)).isEqualTo(UNCHANGED);
            assertThat((command("user") + command("user group")).lines())
                    .filteredOn(line -> line.startsWith(objects.name() + " "))
                    .hasSize(2)
                    .allMatch(line -> line.contains("(disabled)") == status.equals("disabled"));
        }
    }

    private String command(String line) {
        return Commands.output(0, (line + " " + cluster.option()).split(" ", -1));
    }

    private String apply(int exitCode, String yaml, String... options) throws IOException {
        Files.writeString(file, yaml.replace("NAME", objects.name()));
        return run(exitCode, options);
    }

    private String run(int exitCode, String... options) {
        List<String> arguments = new ArrayList<>(List.of("apply", file.toString()));
        arguments.addAll(List.of(options));
        if (!arguments.getLast().startsWith("--endpoint")) {
            arguments.add(cluster.option());
        }
        return Commands.output(exitCode, arguments.toArray(String[]::new));
    }
}
