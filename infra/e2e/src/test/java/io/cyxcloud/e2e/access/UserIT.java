package io.cyxcloud.e2e.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.cyxcloud.cli.CyxCloud;
import io.cyxcloud.events.json.Json;
import io.cyxcloud.testkit.cluster.SharedCluster;
import io.cyxcloud.testkit.cluster.TestCluster;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.core.async.AsyncRequestBody;
import software.amazon.awssdk.core.async.AsyncResponseTransformer;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.iam.IamClient;
import software.amazon.awssdk.services.iam.model.AccessKey;
import software.amazon.awssdk.services.iam.model.DeleteConflictException;
import software.amazon.awssdk.services.s3.S3AsyncClient;
import software.amazon.awssdk.services.s3.model.Bucket;
import software.amazon.awssdk.services.s3.model.PutObjectResponse;
import software.amazon.awssdk.services.s3.model.S3Exception;

/** Creates two tenants with the CLI and tests their access through a real gateway. */
@ExtendWith(SharedCluster.class)
class UserIT {

    /** Gateways apply changes to users and quotas asynchronously. */
    private static final Duration PROPAGATION_TIMEOUT = Duration.ofSeconds(30);

    private static final String READS =
            """
            {"Statement": {"Effect": "Allow", "Action": "s3:GetObject",
                           "Resource": "arn:aws:s3:::of-ann/*"}}
            """;

    @TempDir private Path directory;
    private final Path data;
    private final URI endpoint;

    UserIT(TestCluster cluster) {
        this.data = cluster.directory();
        this.endpoint = cluster.endpoint();
    }

    private record Run(int code, String out, String err) {}

    private record User(String name, String accessKey, String secret, S3AsyncClient s3) {}

    @Test
    void isolatesUsersAndRevokesKeys(S3AsyncClient root, TestCluster cluster) throws IOException {
        User ann = user("ann");
        User ben = user("ben");
        try (S3AsyncClient annS3 = ann.s3();
                S3AsyncClient benS3 = ben.s3()) {
            annS3.createBucket(b -> b.bucket("of-ann")).join();
            annS3.putObject(b -> b.bucket("of-ann").key("k"), AsyncRequestBody.fromString("hers"))
                    .join();
            benS3.createBucket(b -> b.bucket("of-ben")).join();
            assertThat(buckets(annS3)).containsExactly("of-ann");
            assertThat(buckets(benS3)).containsExactly("of-ben");
            assertThat(buckets(root)).contains("of-ann", "of-ben");
            assertRejected("AccessDenied", () -> get(benS3));
            assertRejected(
                    "BucketAlreadyExists",
                    () -> benS3.createBucket(b -> b.bucket("of-ann")).join());
            assertThat(get(root)).isEqualTo("hers");

            quotas(annS3);
            policies(benS3);
            iam(cluster.credentials());
            ok("key", "update", ann.accessKey(), "--status=inactive");
            Awaitility.await()
                    .atMost(PROPAGATION_TIMEOUT)
                    .untilAsserted(() -> assertRejected("InvalidAccessKeyId", () -> get(annS3)));
            ok("key", "update", ann.accessKey(), "--status=active");
            Awaitility.await()
                    .atMost(PROPAGATION_TIMEOUT)
                    .ignoreExceptions()
                    .until(() -> get(annS3) != null);
            commands(ann);
            Awaitility.await()
                    .atMost(PROPAGATION_TIMEOUT)
                    .untilAsserted(() -> assertRejected("InvalidAccessKeyId", () -> get(annS3)));
            assertThat(get(root)).isEqualTo("hers");
        }
        assertSecretEncrypted(ann);
        assertSecretEncrypted(ben);
    }

    /** Tests a user quota and then a bucket quota. */
    private void quotas(S3AsyncClient annS3) {
        assertThat(ok("quota", "ann", "--objects", "1").out()).contains("1 object");
        awaitQuotaExceeded(annS3);
        ok("quota", "ann", "--objects", "0");
        String[] bucketQuota = {"bucket", "quota", "of-ann", "--data", data.toString()};
        assertThat(run(Stream.concat(Stream.of(bucketQuota), Stream.of("--size", "5"))).out())
                .contains("up to 5 and any number of objects", "it has 4 bytes in 1 object");
        awaitQuotaExceeded(annS3);
        run(Stream.concat(Stream.of(bucketQuota), Stream.of("--size", "0")));
        Awaitility.await()
                .atMost(PROPAGATION_TIMEOUT)
                .ignoreExceptions()
                .until(() -> write(annS3) != null);
    }

    private static void awaitQuotaExceeded(S3AsyncClient annS3) {
        Awaitility.await()
                .atMost(PROPAGATION_TIMEOUT)
                .untilAsserted(() -> assertRejected("QuotaExceeded", () -> write(annS3)));
        assertThat(get(annS3)).isEqualTo("hers");
    }

    /** Overwrites the same four-byte object, so that usage never grows. */
    private static PutObjectResponse write(S3AsyncClient annS3) {
        return annS3.putObject(
                        b -> b.bucket("of-ann").key("k"), AsyncRequestBody.fromString("hers"))
                .join();
    }

    /**
     * Checks that a user policy, and then a group policy, grants Ben access to Ann's bucket until
     * it is removed.
     */
    private void policies(S3AsyncClient benS3) throws IOException {
        Path file = directory.resolve("policy.json");
        Files.writeString(file, READS);
        ok("policy", "attach", "ben", "reads", "--inline=" + file);
        Awaitility.await()
                .atMost(PROPAGATION_TIMEOUT)
                .ignoreExceptions()
                .until(() -> get(benS3) != null);
        assertThat(ok("policy", "ben").out()).startsWith("reads {\"Statement\":");
        assertFails("delete them first", "delete", "ben");
        ok("policy", "detach", "--inline", "ben", "reads");
        awaitAccessDenied(benS3);

        ok("group", "add", "testers");
        ok("policy", "attach", "--group", "testers", "reads", "--inline=" + file);
        ok("group", "add", "testers", "ben");
        Awaitility.await()
                .atMost(PROPAGATION_TIMEOUT)
                .ignoreExceptions()
                .until(() -> get(benS3) != null);
        assertThat(ok("group").out()).containsPattern("testers +1 +ben");
        assertFails("has members", "group", "remove", "testers");
        ok("group", "remove", "testers", "ben");
        awaitAccessDenied(benS3);
        assertFails("has policies", "group", "remove", "testers");
        ok("policy", "detach", "--inline", "--group", "testers", "reads");
        ok("group", "remove", "testers");
        Files.writeString(file, "{\"Statement\": {\"Effect\": \"Allow\"}}");
        assertFails(
                "A statement needs either", "policy", "attach", "ben", "reads", "--inline=" + file);
    }

    /** Uses the AWS IAM client to create a user, grant it access to Ann's bucket, and delete it. */
    private void iam(AwsCredentialsProvider rootKey) {
        try (IamClient iam =
                IamClient.builder()
                        .endpointOverride(endpoint)
                        .region(Region.AWS_GLOBAL)
                        .credentialsProvider(rootKey)
                        .build()) {
            iam.createUser(b -> b.userName("dave"));
            AccessKey key = iam.createAccessKey(b -> b.userName("dave")).accessKey();
            String policy =
                    iam.createPolicy(b -> b.policyName("reads").policyDocument(READS))
                            .policy()
                            .arn();
            iam.attachUserPolicy(b -> b.userName("dave").policyArn(policy));
            try (S3AsyncClient daveS3 = s3(key.accessKeyId(), key.secretAccessKey())) {
                Awaitility.await()
                        .atMost(PROPAGATION_TIMEOUT)
                        .ignoreExceptions()
                        .until(() -> get(daveS3) != null);
            }
            assertThat(iam.listUsers().users())
                    .extracting(software.amazon.awssdk.services.iam.model.User::userName)
                    .contains("ann", "ben", "dave");
            assertThatThrownBy(() -> iam.deleteUser(b -> b.userName("dave")))
                    .isInstanceOf(DeleteConflictException.class);
            iam.detachUserPolicy(b -> b.userName("dave").policyArn(policy));
            iam.deletePolicy(b -> b.policyArn(policy));
            iam.deleteAccessKey(b -> b.userName("dave").accessKeyId(key.accessKeyId()));
            iam.deleteUser(b -> b.userName("dave"));
        }
    }

    private static void awaitAccessDenied(S3AsyncClient benS3) {
        Awaitility.await()
                .atMost(PROPAGATION_TIMEOUT)
                .untilAsserted(() -> assertRejected("AccessDenied", () -> get(benS3)));
    }

    /** Checks the output of the user commands and deletes a user. */
    private void commands(User ann) throws IOException {
        assertThat(ok().out()).contains("ann").contains("ben");
        JsonNode key = Json.MAPPER.readTree(ok("key", "ann", "--json").out());
        assertThat(key.get("accessKey").asText()).isEqualTo(ann.accessKey());
        assertThat(key.get("status").asText()).isEqualTo("ACTIVE");
        assertFails("user ann already exists", "create", "ann");
        assertFails("delete them first", "delete", "ann");
        ok("key", "create", "ann");
        ok("key", "create", "ann", "--expires", "30d");
        assertFails("must be in the future", "key", "create", "ann", "--expires", "1");
        assertFails("'cyxcloud user'", "key", "create", "carol");
        for (String line : ok("key", "ann", "--json").out().lines().toList()) {
            ok("key", "delete", Json.MAPPER.readTree(line).get("accessKey").asText());
        }
        ok("delete", "ann");
        assertFails("there is no user ann", "key", "ann");
    }

    private User user(String name) throws IOException {
        ok("create", name, "--tenant", "--display-name", name + " of the test");
        JsonNode pair = Json.MAPPER.readTree(ok("key", "create", name, "--json").out());
        String accessKey = pair.get("accessKey").asText();
        String secret = pair.get("secret").asText();
        S3AsyncClient s3 = s3(accessKey, secret);
        Awaitility.await()
                .atMost(PROPAGATION_TIMEOUT)
                .ignoreExceptions()
                .until(() -> buckets(s3).isEmpty());
        return new User(name, accessKey, secret, s3);
    }

    private S3AsyncClient s3(String accessKey, String secret) {
        return S3AsyncClient.builder()
                .httpClientBuilder(TestCluster.httpClient())
                .endpointOverride(endpoint)
                .region(Region.US_EAST_1)
                .credentialsProvider(
                        StaticCredentialsProvider.create(
                                AwsBasicCredentials.create(accessKey, secret)))
                .forcePathStyle(true)
                .build();
    }

    private Run ok(String... arguments) {
        Run run = run(arguments);
        assertThat(run.code()).as("%s: %s", List.of(arguments), run.err()).isZero();
        return run;
    }

    private void assertFails(String message, String... arguments) {
        Run run = run(arguments);
        assertThat(run.code()).isEqualTo(1);
        assertThat(run.err()).startsWith("cyxcloud: ").contains(message).hasLineCount(1);
    }

    private Run run(String... arguments) {
        return run(
                Stream.of(
                                Stream.of("user"),
                                Stream.of(arguments),
                                Stream.of("--data", data.toString()))
                        .flatMap(part -> part));
    }

    private static Run run(Stream<String> arguments) {
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        String[] all = arguments.toArray(String[]::new);
        CommandLine line = CyxCloud.commandLineFor(all);
        line.setOut(new PrintWriter(out, true));
        line.setErr(new PrintWriter(err, true));
        int code = line.execute(all);
        return new Run(code, out.toString(), err.toString());
    }

    private static List<String> buckets(S3AsyncClient s3) {
        return s3.listBuckets().join().buckets().stream().map(Bucket::name).toList();
    }

    private static String get(S3AsyncClient s3) {
        return s3.getObject(b -> b.bucket("of-ann").key("k"), AsyncResponseTransformer.toBytes())
                .join()
                .asUtf8String();
    }

    private static void assertRejected(String code, ThrowingCallable call) {
        assertThatThrownBy(call)
                .isInstanceOf(CompletionException.class)
                .cause()
                .isInstanceOfSatisfying(
                        S3Exception.class,
                        e -> assertThat(e.awsErrorDetails().errorCode()).isEqualTo(code));
    }

    /**
     * Checks that the secret appears in plaintext in neither the identity topics nor the identity
     * state store.
     */
    private void assertSecretEncrypted(User user) {
        // The server replaces and deletes files during the walk.
        String stored =
                Awaitility.await("a stable listing")
                        .atMost(PROPAGATION_TIMEOUT)
                        .ignoreExceptionsMatching(e ->
                                e instanceof NoSuchFileException
                                        || e instanceof UncheckedIOException)
                        .until(this::readIdentityFiles, _ -> true);
        assertThat(stored).contains(user.accessKey()).doesNotContain(user.secret());
    }

    private String readIdentityFiles() throws IOException {
        StringBuilder stored = new StringBuilder();
        try (Stream<Path> files = Files.walk(data)) {
            for (Path file :
                    files.filter(f -> f.toString().contains("identity"))
                            .filter(Files::isRegularFile)
                            .toList()) {
                stored.append(Files.readString(file, StandardCharsets.ISO_8859_1));
            }
        }
        return stored.toString();
    }
}
