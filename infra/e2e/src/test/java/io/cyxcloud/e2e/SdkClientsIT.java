package io.cyxcloud.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.cyxcloud.ingest.checksum.core.Crc64Nvme;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import software.amazon.awssdk.core.async.AsyncRequestBody;
import software.amazon.awssdk.core.async.AsyncResponseTransformer;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3AsyncClient;
import software.amazon.awssdk.services.s3.model.BucketLogsPermission;
import software.amazon.awssdk.services.s3.model.ChecksumAlgorithm;
import software.amazon.awssdk.services.s3.model.ChecksumMode;
import software.amazon.awssdk.services.s3.model.ChecksumType;
import software.amazon.awssdk.services.s3.model.CompletedPart;
import software.amazon.awssdk.services.s3.model.ObjectOwnership;
import software.amazon.awssdk.services.s3.model.S3Object;
import software.amazon.awssdk.services.s3.model.TargetGrant;
import software.amazon.awssdk.services.s3.model.Type;
import software.amazon.awssdk.transfer.s3.S3TransferManager;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Tests S3 features through the AWS SDK, including its CRT client and its transfer manager, which
 * uploads this project's source tree.
 */
class SdkClientsIT {
    private static final String BUCKET = "sdk";

    @TempDir private static Path directory;
    private static NotificationScenario notifications;
    private static TestCluster cluster;
    private static S3AsyncClient crt;
    private static S3AsyncClient netty;

    @BeforeAll
    static void start() throws Exception {
        notifications = new NotificationScenario();
        cluster =
                TestCluster.start(
                        directory.resolve("data"),
                        "placement.lifecycleDay=1s",
                        "gateway.bucketLogEvery=1s",
                        notifications.setting());
        netty = cluster.client();
        crt =
                S3AsyncClient.crtBuilder()
                        .endpointOverride(cluster.endpoint())
                        .region(Region.US_EAST_1)
                        .credentialsProvider(cluster.credentials())
                        .forcePathStyle(true)
                        .minimumPartSizeInBytes(8L << 20)
                        .maxConcurrency(8)
                        .build();
        netty.createBucket(b -> b.bucket(BUCKET)).join();
    }

    @AfterAll
    static void stop() throws Exception {
        crt.close();
        netty.close();
        cluster.close();
        notifications.close();
    }

    @Test
    void crtClientRoundTripsPartsAndSmallObjects() {
        for (int size : new int[] {0, 1, 100_000, 8 << 20, 30_000_001}) {
            byte[] content = TestBucketClient.content("crt" + size, size);
            crt.putObject(
                            b -> b.bucket(BUCKET).key("crt/" + size),
                            AsyncRequestBody.fromBytes(content))
                    .join();
            assertThat(
                            crt.getObject(
                                            b -> b.bucket(BUCKET).key("crt/" + size),
                                            AsyncResponseTransformer.toBytes())
                                    .join()
                                    .asByteArrayUnsafe())
                    .as("%d bytes", size)
                    .isEqualTo(content);
        }
    }

    @Test
    void versionsAreKeptListedAndRemoved() {
        new VersionScenario(netty, "versions").versions();
    }

    @Test
    void supportsObjectAndBucketTags() {
        new VersionScenario(netty, "tagged").tags();
    }

    @Test
    void objectLockProtectsVersions() {
        new VersionScenario(netty, "locked").objectLock();
    }

    @Test
    void lifecycleExpiresObjects() {
        new LifecycleScenario(netty, "lifecycle").run();
    }

    @Test
    void deliversEventNotifications() throws Exception {
        notifications.run(cluster, netty, "telling");
    }

    @Test
    void deliversServerAccessLogs() {
        netty.createBucket(b -> b.bucket("logged")).join();
        netty.createBucket(b -> b.bucket("logs").objectOwnership(ObjectOwnership.OBJECT_WRITER))
                .join();
        String auditor = "a".repeat(64);
        TargetGrant grant =
                TargetGrant.builder()
                        .grantee(g -> g.type(Type.CANONICAL_USER).id(auditor))
                        .permission(BucketLogsPermission.READ)
                        .build();
        netty.putBucketLogging(b ->
                        b.bucket("logged")
                                .bucketLoggingStatus(s ->
                                        s.loggingEnabled(l ->
                                                l.targetBucket("logs")
                                                        .targetPrefix("l/")
                                                        .targetGrants(grant))))
                .join();
        netty.putObject(b -> b.bucket("logged").key("seen"), AsyncRequestBody.fromString("x"))
                .join();
        await().atMost(Duration.ofSeconds(60))
                .untilAsserted(() -> {
                    StringBuilder lines = new StringBuilder();
                    for (S3Object log :
                            netty.listObjectsV2(b -> b.bucket("logs")).join().contents()) {
                        assertThat(log.key()).startsWith("l/");
                        assertThat(
                                        netty.getObjectAcl(b -> b.bucket("logs").key(log.key()))
                                                .join()
                                                .grants())
                                .extracting(given -> given.grantee().id())
                                .hasSize(2)
                                .contains(auditor);
                        lines.append(
                                netty.getObject(
                                                b -> b.bucket("logs").key(log.key()),
                                                AsyncResponseTransformer.toBytes())
                                        .join()
                                        .asUtf8String());
                    }
                    assertThat(lines.toString()).contains(" REST.PUT.OBJECT seen ");
                });
    }

    @Test
    void deliversInventoryReport() throws Exception {
        new InventoryScenario(netty).run();
    }

    @Test
    void supportsBucketSettingsAndObjectAttributes() throws Exception {
        SettingsScenario settings = new SettingsScenario(netty, "settings");
        settings.protection();
        settings.attributes();
        settings.cors(cluster.endpoint(), cluster.credentials());
        settings.unsupportedFeatures();
        settings.website(cluster.endpoint());
    }

    @Test
    void supportsSseCAndSseKms() throws Exception {
        var encryption = new EncryptionScenario(netty, "encrypted", directory.resolve("data"));
        encryption.clientKeys();
        encryption.namedKeys();
    }

    @Test
    void isolatesUsersAndRevokesKeys() throws Exception {
        new UserScenario(directory.resolve("data"), cluster.endpoint())
                .run(netty, cluster.credentials());
    }

    @Test
    void multipartObjectHasFullObjectChecksum() {
        byte[] content = TestBucketClient.content("whole", (5 << 20) + 77);
        String key = "whole";
        String id =
                netty.createMultipartUpload(b ->
                                b.bucket(BUCKET)
                                        .key(key)
                                        .checksumAlgorithm(ChecksumAlgorithm.CRC64_NVME)
                                        .checksumType(ChecksumType.FULL_OBJECT))
                        .join()
                        .uploadId();
        List<CompletedPart> parts = new ArrayList<>();
        for (int from = 0; from < content.length; from += 5 << 20) {
            int number = parts.size() + 1;
            byte[] part =
                    Arrays.copyOfRange(content, from, Math.min(from + (5 << 20), content.length));
            String etag =
                    netty.uploadPart(
                                    b ->
                                            b.bucket(BUCKET)
                                                    .key(key)
                                                    .uploadId(id)
                                                    .partNumber(number)
                                                    .checksumAlgorithm(
                                                            ChecksumAlgorithm.CRC64_NVME),
                                    AsyncRequestBody.fromBytes(part))
                            .join()
                            .eTag();
            parts.add(CompletedPart.builder().partNumber(number).eTag(etag).build());
        }
        Crc64Nvme crc = new Crc64Nvme();
        crc.update(ByteBuffer.wrap(content));
        byte[] value = ByteBuffer.allocate(Long.BYTES).putLong(crc.value()).array();
        String expected = Base64.getEncoder().encodeToString(value);
        var done =
                netty.completeMultipartUpload(b ->
                                b.bucket(BUCKET)
                                        .key(key)
                                        .uploadId(id)
                                        .checksumCRC64NVME(expected)
                                        .checksumType(ChecksumType.FULL_OBJECT)
                                        .multipartUpload(m -> m.parts(parts)))
                        .join();
        assertThat(done.checksumCRC64NVME()).isEqualTo(expected);
        var head =
                netty.headObject(b -> b.bucket(BUCKET).key(key).checksumMode(ChecksumMode.ENABLED))
                        .join();
        assertThat(head.checksumCRC64NVME()).isEqualTo(expected);
        assertThat(head.checksumType()).isEqualTo(ChecksumType.FULL_OBJECT);
    }

    @Test
    void completesUploadWithTenThousandParts() throws Exception {
        new ManyPartsScenario(cluster, netty, "many-parts").run();
    }

    @Test
    void transferManagerRoundTripsASourceTree() throws IOException {
        Path sources = Path.of("..").toAbsolutePath().normalize();
        Path tree = directory.resolve("tree");
        for (String module : new String[] {"ingest", "s3-gateway"}) {
            copy(sources.resolve(module).resolve("src"), tree.resolve(module));
        }
        Files.createFile(tree.resolve("empty file + % \u00e4.txt"));
        Path back = directory.resolve("back");
        try (S3TransferManager transfers = S3TransferManager.builder().s3Client(netty).build()) {
            var up =
                    transfers
                            .uploadDirectory(u -> u.bucket(BUCKET).source(tree).s3Prefix("tree"))
                            .completionFuture()
                            .join();
            assertThat(up.failedTransfers()).isEmpty();
            var down =
                    transfers
                            .downloadDirectory(d ->
                                    d.bucket(BUCKET)
                                            .destination(back)
                                            .listObjectsV2RequestTransformer(
                                                    l -> l.prefix("tree/")))
                            .completionFuture()
                            .join();
            assertThat(down.failedTransfers()).isEmpty();
        }
        Map<String, String> sent = contents(tree);
        assertThat(sent.size()).isGreaterThan(100);
        assertThat(contents(back)).isEqualTo(sent);
    }

    @Test
    void cliCopiesMirrorsListsAndRemoves() throws IOException {
        new TransferScenario(directory.resolve("data"), directory.resolve("transfer"), "files")
                .run();
    }

    /** Use -Dfuzz=100000 for more requests and -Dseed=N to set the first seed. */
    @Test
    void survivesFuzzedRequests() throws Exception {
        new HostileClients(cluster, gatewayMetrics(), netty)
                .fuzz(Integer.getInteger("fuzz", 3_000), Long.getLong("seed", 1));
    }

    @Test
    void minioClientWorks() throws Exception {
        new MinioScenario(cluster.endpoint(), cluster.credentials().resolveCredentials()).run();
    }

    /** Use -Dcrowd=1000 to measure for longer. */
    @Test
    void idleAndSlowConnectionsAndFloodsLeaveNothingBehind() throws Exception {
        try (var crowd = new CrowdedGateway(cluster, gatewayMetrics(), netty, "crowded")) {
            crowd.idleAndSlow();
            crowd.flood();
        }
    }

    private static GatewayMetricsProbe gatewayMetrics() throws IOException {
        return new GatewayMetricsProbe(directory.resolve("data"));
    }

    private static void copy(Path from, Path to) throws IOException {
        try (Stream<Path> files = Files.walk(from)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                Path target = to.resolve(from.relativize(file).toString());
                Files.createDirectories(target.getParent());
                Files.copy(file, target);
            }
        }
    }

    private static Map<String, String> contents(Path root) throws IOException {
        Map<String, String> contents = new TreeMap<>();
        try (Stream<Path> files = Files.walk(root)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                String name = root.relativize(file).toString();
                contents.put(
                        name.startsWith("tree/") ? name.substring(5) : name,
                        java.util.HexFormat.of().formatHex(Files.readAllBytes(file)));
            }
        }
        return contents;
    }
}
