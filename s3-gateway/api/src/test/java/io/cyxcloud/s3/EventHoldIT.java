package io.cyxcloud.s3;

import static io.cyxcloud.s3.LoopbackGateway.denied;
import static io.cyxcloud.s3.LoopbackGateway.rejected;
import static java.time.temporal.ChronoUnit.DAYS;
import static java.time.temporal.ChronoUnit.MILLIS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.CompletedPart;
import software.amazon.awssdk.services.s3.model.DefaultRetention;
import software.amazon.awssdk.services.s3.model.HeadObjectResponse;
import software.amazon.awssdk.services.s3.model.ObjectLockRetention;
import software.amazon.awssdk.services.s3.model.PutObjectRequest;
import software.amazon.awssdk.services.s3.model.S3Exception;

/** Tests Object Lock event holds over HTTP. */
class EventHoldIT {
    private static final String BUCKET = "held";
    private static final RequestBody BODY = RequestBody.fromString("x");

    @TempDir private Path directory;

    private final Instant start = Instant.now().truncatedTo(MILLIS);
    private LoopbackGateway gateway;
    private S3Client s3;

    @BeforeEach
    void start() throws IOException {
        gateway = new LoopbackGateway(directory);
        s3 = gateway.client();
        s3.createBucket(b -> b.bucket(BUCKET).objectLockEnabledForBucket(true));
    }

    @AfterEach
    void stop() {
        gateway.close();
    }

    @Test
    void aHoldProtectsUntilItsDurationAfterTheRelease() {
        String version = put(b -> hold(b).objectLockEventHoldDurationDays(10));
        assertHeld("k", 10);
        assertThat(retention().eventHoldDuration().days()).isEqualTo(10);
        denied(() -> s3.deleteObject(b -> b.bucket(BUCKET).key("k").versionId(version)));

        retain(r -> r.mode("COMPLIANCE").eventHold("ON").eventHoldDuration(d -> d.days(1)));
        assertInDays(retention().retainUntilDate(), 10);
        retain(r -> r.mode("COMPLIANCE").eventHold("OFF"));
        ObjectLockRetention released = retention();
        assertThat(released.eventHoldAsString()).isEqualTo("OFF");
        assertThat(released.eventHoldDuration()).isNull();
        assertInDays(released.retainUntilDate(), 10);
        var read = s3.getObjectAsBytes(b -> b.bucket(BUCKET).key("k")).response();
        assertThat(read.objectLockRetainUntilDate()).isEqualTo(released.retainUntilDate());
        assertThat(read.objectLockEventHoldAsString()).isEqualTo("OFF");
        assertThat(read.objectLockEventHoldDurationDays()).isNull();
        denied(() -> s3.deleteObject(b -> b.bucket(BUCKET).key("k").versionId(version)));
        rejected(400, "InvalidArgument", () -> retain(r -> r.mode("COMPLIANCE").eventHold("OFF")));
    }

    @Test
    void aLaterExplicitDateWins() {
        Instant until = start.plus(1_000, DAYS);
        put(b -> hold(b).objectLockEventHoldDurationYears(1).objectLockRetainUntilDate(until));
        assertThat(head("k").objectLockEventHoldDurationYears()).isEqualTo(1);
        assertThat(retention().retainUntilDate()).isEqualTo(until);
        retain(r -> r.mode("COMPLIANCE").eventHold("OFF"));
        assertThat(retention().retainUntilDate()).isEqualTo(until);
    }

    @Test
    void copiesAndMultipartUploadsTakeTheHoldFromTheirOwnHeaders() {
        put(b -> hold(b).objectLockEventHoldDurationDays(10));
        s3.copyObject(b ->
                b.sourceBucket(BUCKET)
                        .sourceKey("k")
                        .destinationBucket(BUCKET)
                        .destinationKey("plain"));
        assertThat(head("plain").objectLockEventHold()).isNull();
        s3.copyObject(b ->
                b.sourceBucket(BUCKET)
                        .sourceKey("k")
                        .destinationBucket(BUCKET)
                        .destinationKey("copy")
                        .objectLockMode("COMPLIANCE")
                        .objectLockEventHold("ON")
                        .objectLockEventHoldDurationDays(2));
        assertHeld("copy", 2);

        String upload =
                s3.createMultipartUpload(b ->
                                b.bucket(BUCKET)
                                        .key("parts")
                                        .objectLockMode("COMPLIANCE")
                                        .objectLockEventHold("ON")
                                        .objectLockEventHoldDurationDays(3))
                        .uploadId();
        String etag =
                s3.uploadPart(
                                b -> b.bucket(BUCKET).key("parts").uploadId(upload).partNumber(1),
                                BODY)
                        .eTag();
        s3.completeMultipartUpload(b ->
                b.bucket(BUCKET)
                        .key("parts")
                        .uploadId(upload)
                        .multipartUpload(m ->
                                m.parts(CompletedPart.builder().partNumber(1).eTag(etag).build())));
        assertHeld("parts", 3);
    }

    @Test
    void aFormSetsAHold() throws Exception {
        String policy =
                """
                {"Statement": {"Effect": "Allow", "Principal": "*", "Action": "s3:Put*",
                 "Resource": "arn:aws:s3:::held/*"}}
                """;
        s3.putBucketPolicy(b -> b.bucket(BUCKET).policy(policy));
        String form =
                field("key", "form")
                        + field("x-amz-object-lock-mode", "COMPLIANCE")
                        + field("x-amz-object-lock-event-hold", "ON")
                        + field("x-amz-object-lock-event-hold-duration-days", "4")
                        + field("file", "x")
                        + "--b--\r\n";
        HttpRequest post =
                HttpRequest.newBuilder(gateway.url("/" + BUCKET))
                        .header("Content-Type", "multipart/form-data; boundary=b")
                        .POST(BodyPublishers.ofString(form))
                        .build();
        assertThat(LoopbackGateway.send(post).statusCode()).isEqualTo(204);
        assertHeld("form", 4);
    }

    @Test
    void theBucketDefaultHoldsNewVersions() {
        setDefault(d -> d.mode("COMPLIANCE").defaultEventHold(h -> h.days(5)));
        put(_ -> {});
        assertHeld("k", 5);
        setDefault(d -> d.mode("COMPLIANCE").days(50).defaultEventHold(h -> h.days(5)));
        put(_ -> {});
        retain(r -> r.mode("COMPLIANCE").eventHold("OFF"));
        assertInDays(retention().retainUntilDate(), 50);
        put(b -> b.objectLockMode("GOVERNANCE").objectLockRetainUntilDate(start.plus(1, DAYS)));
        assertThat(retention().eventHold()).isNull();
        rejected(
                400,
                "InvalidRetentionPeriod",
                () -> setDefault(d -> d.mode("COMPLIANCE").defaultEventHold(h -> h.years(101))));
    }

    @Test
    void invalidCombinationsAreRejected() {
        Instant until = start.plus(1, DAYS);
        List<Consumer<PutObjectRequest.Builder>> writes =
                List.of(
                        b -> b.objectLockEventHold("ON").objectLockEventHoldDurationDays(1),
                        b -> b.objectLockEventHoldDurationDays(1),
                        EventHoldIT::hold,
                        b ->
                                hold(b).objectLockEventHoldDurationDays(1)
                                        .objectLockEventHoldDurationYears(1),
                        b -> hold(b).objectLockEventHoldDurationDays(0),
                        b -> hold(b).objectLockEventHoldDurationDays(36_501),
                        b -> hold(b).objectLockEventHoldDurationYears(101),
                        b -> hold(b).objectLockEventHold("on").objectLockEventHoldDurationDays(1),
                        b -> hold(b).objectLockEventHold("OFF"),
                        b ->
                                hold(b).objectLockEventHold("OFF")
                                        .objectLockRetainUntilDate(until)
                                        .objectLockEventHoldDurationDays(1));
        writes.forEach(write -> assertBadRequest(() -> put(write)));
        assertThat(s3.listObjectsV2(b -> b.bucket(BUCKET)).contents()).isEmpty();

        put(_ -> {});
        List<Consumer<ObjectLockRetention.Builder>> changes =
                List.of(
                        r -> r.eventHold("OFF"),
                        r -> r.mode("GOVERNANCE").eventHold("ON"),
                        r -> r.mode("GOVERNANCE").eventHold("ON").eventHoldDuration(_ -> {}),
                        r ->
                                r.mode("GOVERNANCE")
                                        .eventHold("ON")
                                        .eventHoldDuration(d -> d.days(1).years(1)),
                        r -> r.mode("GOVERNANCE").eventHold("OFF"),
                        r ->
                                r.mode("GOVERNANCE")
                                        .retainUntilDate(until)
                                        .eventHoldDuration(d -> d.days(1)));
        changes.forEach(change -> assertBadRequest(() -> retain(change)));
    }

    private static PutObjectRequest.Builder hold(PutObjectRequest.Builder request) {
        return request.objectLockMode("COMPLIANCE").objectLockEventHold("ON");
    }

    private static String field(String name, String value) {
        return "--b\r\nContent-Disposition: form-data; name=\""
                + name
                + "\"\r\n\r\n"
                + value
                + "\r\n";
    }

    private String put(Consumer<PutObjectRequest.Builder> members) {
        return s3.putObject(b -> members.accept(b.bucket(BUCKET).key("k")), BODY).versionId();
    }

    private void retain(Consumer<ObjectLockRetention.Builder> retention) {
        s3.putObjectRetention(b -> b.bucket(BUCKET).key("k").retention(retention));
    }

    private ObjectLockRetention retention() {
        return s3.getObjectRetention(b -> b.bucket(BUCKET).key("k")).retention();
    }

    private HeadObjectResponse head(String key) {
        return s3.headObject(b -> b.bucket(BUCKET).key(key));
    }

    private void setDefault(Consumer<DefaultRetention.Builder> members) {
        DefaultRetention sent = DefaultRetention.builder().applyMutation(members).build();
        s3.putObjectLockConfiguration(b ->
                b.bucket(BUCKET)
                        .objectLockConfiguration(c ->
                                c.objectLockEnabled("Enabled")
                                        .rule(r -> r.defaultRetention(sent))));
        var stored = s3.getObjectLockConfiguration(b -> b.bucket(BUCKET)).objectLockConfiguration();
        assertThat(stored.rule().defaultRetention()).isEqualTo(sent);
    }

    private void assertHeld(String key, int days) {
        Instant before = Instant.now().truncatedTo(MILLIS);
        HeadObjectResponse head = head(key);
        assertThat(head.objectLockEventHoldAsString()).isEqualTo("ON");
        assertThat(head.objectLockEventHoldDurationDays()).isEqualTo(days);
        assertThat(head.objectLockRetainUntilDate().minus(days, DAYS))
                .isBetween(before, Instant.now());
    }

    private void assertInDays(Instant until, int days) {
        assertThat(DAYS.between(start, until)).isEqualTo(days);
    }

    private static void assertBadRequest(Runnable request) {
        assertThatThrownBy(request::run)
                .isInstanceOfSatisfying(
                        S3Exception.class, e -> assertThat(e.statusCode()).isEqualTo(400));
    }
}
