package io.cyxcloud.jobs.inventory;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.events.bucket.BucketCommand;
import io.cyxcloud.events.bucket.BucketSetting;
import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.events.value.CommandId;
import io.cyxcloud.events.value.RequestOrigin;
import io.cyxcloud.jobs.engine.BuiltInJob;
import io.cyxcloud.placement.api.Metadata;
import io.cyxcloud.s3.inventory.core.BucketInventories;
import io.cyxcloud.s3.inventory.core.InventoryConfiguration;
import io.cyxcloud.s3.inventory.core.InventorySchedule;
import io.cyxcloud.s3.protocol.core.S3Error;
import io.cyxcloud.testkit.metadata.InMemoryPlacement;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class InventoryDeliveryTest {
    private static final long MINUTE_MS = 60_000;
    private static final long NOON_MS = Instant.parse("2026-12-18T12:00:00Z").toEpochMilli();
    private static final String DOCUMENT =
            """
            <InventoryConfiguration><Destination><S3BucketDestination>\
            <Bucket>arn:aws:s3:::lists</Bucket><Format>CSV</Format></S3BucketDestination>\
            </Destination><IsEnabled>true</IsEnabled><Id>d</Id>\
            <IncludedObjectVersions>All</IncludedObjectVersions>\
            <Schedule><Frequency>Daily</Frequency></Schedule></InventoryConfiguration>\
            """;

    private final Metadata stored = new InMemoryPlacement().metadata();
    private final List<String> written = new ArrayList<>();
    private final Map<String, S3Error> rejections = new HashMap<>();
    private long nowMs = NOON_MS;
    private boolean fails;
    private long doneMs;

    private final Metadata metadata =
            (Metadata)
                    Proxy.newProxyInstance(
                            Metadata.class.getClassLoader(),
                            new Class<?>[] {Metadata.class},
                            (_, method, arguments) ->
                                    method.getName().equals("logMs")
                                            ? nowMs
                                            : method.invoke(stored, arguments));

    private final InventoryDelivery delivery =
            new InventoryDelivery((_, report) -> {
                if (fails) {
                    throw new IOException("writes fail in this test");
                }
                S3Error error = rejections.get(report.bucket());
                if (error != null) {
                    throw error.failure();
                }
                written.add(report.bucket());
            });

    @Test
    void writesEachReportOnceAndOldestFirstEvenIfItsConfigurationIsCommittedLate() {
        assertThat(delivery.hasWork(metadata, doneMs)).isFalse();
        configure("a", NOON_MS);
        configure("b", NOON_MS - 1);
        assertThat(pass()).containsExactly("b", "a");
        configure("late", NOON_MS - MINUTE_MS);
        assertThat(pass()).containsExactly("late");

        nowMs += 10 * MINUTE_MS;
        assertThat(pass()).isEmpty();
        assertThat(delivery.hasWork(metadata, doneMs)).isFalse();

        stored.deleteBucket("late", RequestOrigin.UNKNOWN);
        nowMs += 12 * 60 * MINUTE_MS;
        assertThat(pass()).containsExactly("a", "b");
    }

    @Test
    void retriesAFailedReport() {
        configure("a", NOON_MS - 10 * MINUTE_MS);
        fails = true;
        assertThat(pass()).isEmpty();
        fails = false;
        assertThat(pass()).containsExactly("a");
    }

    @ParameterizedTest
    @EnumSource(
            names = {
                "OPERATION_ABORTED",
                "REQUEST_TIMEOUT",
                "SERVICE_UNAVAILABLE",
                "QUOTA_EXCEEDED"
            })
    void aTransientRejectionIsRetriedAndBlocksNoOtherReport(S3Error error) {
        configure("a", NOON_MS - 20 * MINUTE_MS);
        configure("b", NOON_MS - 20 * MINUTE_MS);
        configure("c", NOON_MS - 10 * MINUTE_MS);
        rejections.put("a", error);
        assertThat(pass()).containsExactly("b", "c");
        assertThat(pass()).isEmpty();
        assertThat(delivery.run(metadata, doneMs).failure()).contains("report d of a");

        rejections.clear();
        assertThat(pass()).containsExactly("a");
        assertThat(delivery.hasWork(metadata, doneMs)).isFalse();
    }

    @Test
    void aLastingRejectionIsSkippedAndNotCounted() {
        long atMs = NOON_MS - 10 * MINUTE_MS;
        configure("a", atMs);
        rejections.put("a", S3Error.NO_SUCH_BUCKET);

        assertThat(delivery.run(metadata, 0)).isEqualTo(new BuiltInJob.Outcome(0, atMs, false, ""));
    }

    private List<String> pass() {
        assertThat(delivery.hasWork(metadata, doneMs)).isTrue();
        written.clear();
        doneMs = delivery.run(metadata, doneMs).doneMs();
        return written;
    }

    private void configure(String name, long sinceMs) {
        BucketId id = new BucketId(UUID.randomUUID());
        var configuration = InventoryConfiguration.parse(DOCUMENT.getBytes(StandardCharsets.UTF_8));
        stored.execute(new BucketCommand.CreateBucket(command(), name, id, "o", "", 0));
        stored.execute(
                new BucketCommand.ConfigureBucket(
                        command(),
                        name,
                        BucketSetting.INVENTORY,
                        BucketInventories.NONE.with(configuration, sinceMs).encode(),
                        sinceMs,
                        id,
                        null,
                        List.of(InventorySchedule.INDEX_KEY),
                        RequestOrigin.UNKNOWN));
    }

    private static CommandId command() {
        return new CommandId(UUID.randomUUID());
    }
}
