package io.cyxcloud.e2e.gateway;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.cyxcloud.billing.usage.UsageStatements;
import io.cyxcloud.billing.usage.core.UsageStatement;
import io.cyxcloud.e2e.support.ConsoleClient;
import io.cyxcloud.events.bucket.BucketCommand.CreateBucket;
import io.cyxcloud.events.json.Json;
import io.cyxcloud.events.log.EventLog;
import io.cyxcloud.events.log.KafkaAccess;
import io.cyxcloud.events.topic.RecordKeys;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.events.usage.Day;
import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.events.value.CommandId;
import io.cyxcloud.runtime.pki.RootCredentials;
import io.cyxcloud.s3.protocol.core.UriCodec;
import io.cyxcloud.testkit.cluster.Commands;
import io.cyxcloud.testkit.cluster.MachineCluster;
import io.cyxcloud.testkit.cluster.TestCluster;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.YearMonth;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.core.async.AsyncRequestBody;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3AsyncClient;
import software.amazon.awssdk.services.s3.model.Bucket;
import software.amazon.awssdk.services.s3.model.CreateBucketResponse;
import software.amazon.awssdk.services.s3.model.ListBucketsResponse;
import software.amazon.awssdk.services.s3.model.S3Exception;

/** A real cluster beyond its page sizes: 100,000 buckets and 70 days of usage. */
@Tag("faults")
@Tag("long")
class LimitsIT {
    private static final int BUCKET_COUNT = 100_000;
    private static final Duration WAIT_MAX = Duration.ofMinutes(2);
    private static final List<String> NAMES =
            IntStream.range(0, BUCKET_COUNT).mapToObj("many-%06d"::formatted).toList();

    @TempDir private Path data;

    @Test
    void nothingIsTruncated() throws Exception {
        try (MachineCluster cluster = MachineCluster.start(data, 1, "gateway.bucketsPerUserMax=3");
                S3AsyncClient root = cluster.client();
                S3AsyncClient alice = user(cluster, "alice");
                ConsoleClient console = new ConsoleClient(cluster)) {
            KafkaAccess kafka = cluster.kafka();
            createSixObjects(alice, "z-plain", false);
            createSixObjects(alice, "z-versioned", true);
            usageCoversEveryDay(new UsageStatements(kafka));
            createBuckets(kafka, root, RootCredentials.OWNER_ID, NAMES);
            listingsAreComplete(root);
            assertThat(names(alice.listBuckets().join())).containsExactly("z-plain", "z-versioned");
            assertThat(command("ls").lines().count()).isEqualTo(BUCKET_COUNT + 2);

            consolePages(console, root);
            bucketLimitHoldsUnderConcurrency(alice);
            createBuckets(
                    kafka,
                    root,
                    alice.listBuckets().join().owner().id(),
                    NAMES.stream().limit(10_500).map(name -> "y-" + name).toList());
            quotaCountsBucketsBeyondTheFirstPage(alice);
        }
    }

    /** In a versioned bucket, the objects are six versions of one key. */
    private static void createSixObjects(S3AsyncClient owner, String bucket, boolean versioned) {
        owner.createBucket(b -> b.bucket(bucket)).join();
        if (versioned) {
            owner.putBucketVersioning(
                            b -> b.bucket(bucket).versioningConfiguration(v -> v.status("Enabled")))
                    .join();
        }
        for (int i = 0; i < 6; i++) {
            String key = versioned ? "k" : "k" + i;
            owner.putObject(b -> b.bucket(bucket).key(key), AsyncRequestBody.fromString("content"))
                    .join();
        }
    }

    private static void usageCoversEveryDay(UsageStatements statements) throws IOException {
        long nowMs = System.currentTimeMillis();
        long laterMs = nowMs + Duration.ofDays(70).toMillis();
        YearMonth month = YearMonth.from(Instant.ofEpochMilli(nowMs).atZone(ZoneOffset.UTC));
        assertThat(statements.provisional(month, laterMs))
                .extracting(UsageStatement::day)
                .contains(Day.of(nowMs));
        List<UsageStatement> closed = new ArrayList<>();
        statements.closeDue(laterMs, closed::add);
        assertThat(closed).hasSizeGreaterThanOrEqualTo(69);
        assertThat(statements.due(laterMs)).isEmpty();
    }

    /** Appends the commands directly: as S3 requests they would take minutes. */
    private static void createBuckets(
            KafkaAccess kafka, S3AsyncClient root, String owner, List<String> names) {
        try (EventLog log = new EventLog(kafka, "limits", EventLog.Limits.BACKGROUND)) {
            names.stream()
                    .map(name ->
                            log.append(
                                    Topics.BUCKET_COMMANDS,
                                    RecordKeys.ofText(name),
                                    new CreateBucket(
                                            new CommandId(UUID.randomUUID()),
                                            name,
                                            new BucketId(UUID.randomUUID()),
                                            owner,
                                            "",
                                            System.currentTimeMillis())))
                    .toList()
                    .forEach(CompletableFuture::join);
        }
        Awaitility.await()
                .atMost(WAIT_MAX)
                .ignoreExceptions()
                .until(() -> root.headBucket(b -> b.bucket(names.getLast())).join() != null);
    }

    private static void listingsAreComplete(S3AsyncClient root) {
        ListBucketsResponse unpaged = root.listBuckets().join();
        List<String> all =
                Stream.concat(NAMES.stream(), Stream.of("z-plain", "z-versioned")).toList();
        assertThat(names(unpaged).equals(all)).as("the unpaged list is complete").isTrue();
        assertThat(unpaged.continuationToken()).isNull();

        ListBucketsResponse first =
                root.listBuckets(b -> b.prefix("many-09999").maxBuckets(5)).join();
        ListBucketsResponse last =
                root.listBuckets(b ->
                                b.prefix("many-09999")
                                        .maxBuckets(5)
                                        .continuationToken(first.continuationToken()))
                        .join();
        assertThat(names(first)).isEqualTo(NAMES.subList(99_990, 99_995));
        assertThat(names(last)).isEqualTo(NAMES.subList(99_995, 100_000));
        assertThat(last.continuationToken()).isNull();

        ListBucketsResponse regional = root.listBuckets(b -> b.bucketRegion("us-east-1")).join();
        assertThat(regional.buckets()).hasSize(10_000);
        assertThat(regional.buckets().getFirst().bucketRegion()).isEqualTo("us-east-1");
        assertThat(regional.continuationToken()).isNotNull();
        assertThat(
                        root.listBuckets(b -> b.prefix("many-00").bucketRegion("other"))
                                .join()
                                .buckets())
                .isEmpty();
        assertThat(errorCode(root.listBuckets(b -> b.maxBuckets(0)))).isEqualTo("InvalidArgument");
    }

    private static void consolePages(ConsoleClient console, S3AsyncClient root) throws Exception {
        Awaitility.await()
                .atMost(WAIT_MAX)
                .until(() ->
                        console.getJson("status").path("stored").path("buckets").asInt()
                                == BUCKET_COUNT + 2);

        List<String> expected = new ArrayList<>(NAMES.subList(99_000, BUCKET_COUNT));
        assertThat(consoleNames(console)).isEqualTo(expected);
        root.deleteBucket(b -> b.bucket("many-099000")).join();
        root.createBucket(b -> b.bucket("many-099000-later")).join();
        expected.set(expected.indexOf("many-099000"), "many-099000-later");
        assertThat(consoleNames(console)).isEqualTo(expected);
    }

    /** Pages through the console's S3 proxy, as its list of buckets does. */
    private static List<String> consoleNames(ConsoleClient console) throws Exception {
        List<String> names = new ArrayList<>();
        String more = "";
        do {
            String page =
                    new String(
                            console.send(
                                            "GET",
                                            "/s3?max-buckets=100&prefix=many-099" + more,
                                            new byte[0])
                                    .body(),
                            StandardCharsets.UTF_8);
            elements(page, "Name").forEach(names::add);
            more =
                    elements(page, "ContinuationToken")
                            .map(token -> "&continuation-token=" + UriCodec.encode(token))
                            .findFirst()
                            .orElse("");
        } while (!more.isEmpty());
        return names;
    }

    private static Stream<String> elements(String xml, String name) {
        return Pattern.compile("<" + name + ">([^<]+)")
                .matcher(xml)
                .results()
                .map(match -> match.group(1));
    }

    private void bucketLimitHoldsUnderConcurrency(S3AsyncClient alice) {
        List<CompletableFuture<CreateBucketResponse>> attempts =
                IntStream.range(0, 20)
                        .mapToObj(i -> alice.createBucket(b -> b.bucket("z-race-" + i)))
                        .toList();
        assertThat(
                        attempts.stream()
                                .map(LimitsIT::errorCode)
                                .filter(code -> !code.isEmpty())
                                .toList())
                .hasSize(19)
                .containsOnly("TooManyBuckets");
        assertThat(command("user", "quota", "alice", "--buckets", "4")).contains("bucket limit: 4");
        Awaitility.await()
                .atMost(WAIT_MAX)
                .until(() -> errorCode(alice.createBucket(b -> b.bucket("z-fourth"))).isEmpty());
        assertThat(errorCode(alice.createBucket(b -> b.bucket("z-fifth"))))
                .isEqualTo("TooManyBuckets");
    }

    /** The user's 12 objects are in buckets that sort after 10,500 of the user's empty buckets. */
    private void quotaCountsBucketsBeyondTheFirstPage(S3AsyncClient alice) {
        assertThat(command("user", "quota", "alice", "--objects", "12"))
                .contains("bucket limit: 4");
        Awaitility.await()
                .atMost(WAIT_MAX)
                .until(() ->
                        errorCode(
                                        alice.putObject(
                                                b -> b.bucket("z-fourth").key("k"),
                                                AsyncRequestBody.empty()))
                                .equals("QuotaExceeded"));
        assertThatThrownBy(() ->
                        alice.putObject(
                                        b -> b.bucket("z-fourth").key("k"),
                                        AsyncRequestBody.empty())
                                .join())
                .hasMessageMatching("(?s).*Current usage is [1-9][0-9]+ bytes.*");
    }

    private S3AsyncClient user(MachineCluster cluster, String name) throws IOException {
        var _ = command("user", "create", name, "--tenant");
        JsonNode pair =
                Json.MAPPER.readTree(
                        command("user", "key", "create", name, "--json")
                                .lines()
                                .findFirst()
                                .orElseThrow());
        S3AsyncClient client =
                S3AsyncClient.builder()
                        .httpClientBuilder(TestCluster.httpClient())
                        .endpointOverride(cluster.endpoint())
                        .region(Region.US_EAST_1)
                        .credentialsProvider(
                                StaticCredentialsProvider.create(
                                        AwsBasicCredentials.create(
                                                pair.get("accessKey").asText(),
                                                pair.get("secret").asText())))
                        .forcePathStyle(true)
                        .build();
        Awaitility.await().atMost(WAIT_MAX).until(() -> errorCode(client.listBuckets()).isEmpty());
        return client;
    }

    private String command(String... arguments) {
        return Commands.output(
                Stream.concat(Stream.of(arguments), Stream.of("--data", data.toString()))
                        .toArray(String[]::new));
    }

    private static List<String> names(ListBucketsResponse response) {
        return response.buckets().stream().map(Bucket::name).toList();
    }

    /** The S3 error code of a call; empty if it succeeded. */
    private static String errorCode(CompletableFuture<?> call) {
        try {
            call.join();
            return "";
        } catch (CompletionException e) {
            if (e.getCause() instanceof S3Exception failure) {
                return failure.awsErrorDetails().errorCode();
            }
            throw e;
        }
    }
}
