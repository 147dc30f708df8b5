package io.cyxcloud.placement.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.cyxcloud.events.bucket.BucketCommand.ConfigureBucket;
import io.cyxcloud.events.bucket.BucketCommand.CreateBucket;
import io.cyxcloud.events.bucket.BucketSetting;
import io.cyxcloud.events.bucket.Lifecycle;
import io.cyxcloud.events.bucket.LifecycleFilter;
import io.cyxcloud.events.bucket.LifecycleRule;
import io.cyxcloud.events.bucket.LifecycleRule.OnDate;
import io.cyxcloud.events.bucket.TransitionMinimum;
import io.cyxcloud.events.log.LogPosition;
import io.cyxcloud.events.object.ObjectCommand.CommitObject;
import io.cyxcloud.events.object.ObjectCommand.ExpireVersion;
import io.cyxcloud.events.object.ObjectCommand.IdleTick;
import io.cyxcloud.events.object.WriteCondition.Always;
import io.cyxcloud.events.topic.RecordKeys;
import io.cyxcloud.events.topic.Topic;
import io.cyxcloud.events.value.CommandId;
import io.cyxcloud.events.value.RequestOrigin;
import io.cyxcloud.placement.api.CommandLog;
import io.cyxcloud.placement.api.query.ListQuery;
import io.cyxcloud.placement.client.LifecycleDocument;
import io.cyxcloud.placement.client.RoutedMetadata;
import io.cyxcloud.placement.client.StateCounts;
import io.cyxcloud.placement.model.SimulatedPlacement;
import io.cyxcloud.placement.object.core.Given;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.apache.kafka.streams.errors.InvalidStateStoreException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LifecycleSweepTest {
    private static final int OBJECTS = 1_600; // more than one slice per partition

    private final SimulatedPlacement placement = new SimulatedPlacement(2);

    @Test
    void expiresDueObjectsInEveryPartitionInBackground() {
        try (RoutedMetadata metadata =
                new RoutedMetadata(placement.queries(), placement, Duration.ofSeconds(10))) {
            fill(metadata);
            List<Object> sent = new CopyOnWriteArrayList<>();
            CommandLog log = observedLog(sent::add);
            var counts = new StateCounts(placement.queries(), Duration.ofSeconds(10));
            assertThat(counts.dueKeys(2)).isZero();
            var _ = metadata.execute(lifecycle());
            await().atMost(Duration.ofSeconds(30))
                    .until(() -> counts.dueKeys(2) == 1_000); // the first slices
            try (LifecycleSweep _ =
                    LifecycleSweep.start(
                            placement.served(),
                            log,
                            System::currentTimeMillis,
                            Duration.ofMillis(10))) {
                ListQuery all = new ListQuery(Given.BUCKET, "", "", "", 1_000);
                await().atMost(Duration.ofSeconds(30))
                        .until(() -> metadata.list(all).entries().size() <= OBJECTS / 4);
                assertThat(metadata.list(all).entries())
                        .hasSize(OBJECTS / 4)
                        .allMatch(object -> object.key().startsWith("kept/"));
                assertThat(counts.dueKeys(2)).isZero();
                assertThat(sent)
                        .filteredOn(ExpireVersion.class::isInstance)
                        .isNotEmpty()
                        .allMatch(command ->
                                ((ExpireVersion) command)
                                        .origin()
                                        .equals(RequestOrigin.system("lifecycle", "b")));
            }
        }
    }

    @Test
    void aStepNoticesTheRequestsThatCompeteWithIt() throws Exception {
        try (var metadata =
                new RoutedMetadata(placement.queries(), placement, Duration.ofSeconds(10))) {
            var view = placement.served().object(0);
            var ticks = List.of(new IdleTick(command()));
            CommandLog busy =
                    observedLog(_ -> metadata.list(new ListQuery(Given.BUCKET, "", "", "", 1)));
            assertThat(LifecycleSweep.apply(view, placement, ticks)).isTrue();
            assertThat(LifecycleSweep.apply(view, busy, ticks)).isFalse();
        }
    }

    @Test
    void aPartitionThatWasNotServedDoesNotWaitForTheNextPass() {
        try (var metadata =
                new RoutedMetadata(placement.queries(), placement, Duration.ofSeconds(10))) {
            fill(metadata);
            var _ = metadata.execute(lifecycle());
            var counts = new StateCounts(placement.queries(), Duration.ofSeconds(10));
            await().atMost(Duration.ofSeconds(30)).until(() -> counts.dueKeys(2) == 1_000);
            var isOpen = new AtomicBoolean();
            CommandLog log =
                    observedLog(_ -> {
                        if (!isOpen.getAndSet(true)) {
                            throw new InvalidStateStoreException("not open yet");
                        }
                    });
            try (var _ =
                    LifecycleSweep.start(
                            placement.served(),
                            log,
                            System::currentTimeMillis,
                            Duration.ofDays(1))) {
                ListQuery due = new ListQuery(Given.BUCKET, "gone/", "", "", 1);
                await().atMost(Duration.ofMinutes(1))
                        .until(() -> metadata.list(due).entries().isEmpty());
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"0, 6, 7", "10, 2, 2"})
    void onlyWritesEnlargeTheBatches(int writesPerExpiration, int batchesMin, int batchesMax)
            throws Exception {
        try (var metadata =
                new RoutedMetadata(placement.queries(), placement, Duration.ofSeconds(10))) {
            fill(metadata);
            var _ = metadata.execute(lifecycle());
            var counts = new StateCounts(placement.queries(), Duration.ofSeconds(10));
            await().atMost(Duration.ofSeconds(30)).until(() -> counts.dueKeys(2) == 1_000);
            var view = placement.served().object(0);
            view.futureExpirations().add(1_000_000); // Writes before the pass pay for nothing.
            var left = new CountDownLatch(OBJECTS * 3 / 4);
            Set<Long> batches = ConcurrentHashMap.newKeySet();
            Set<Thread> threads = ConcurrentHashMap.newKeySet();
            CommandLog log =
                    observedLog(sent -> {
                        if (sent instanceof ExpireVersion one) {
                            threads.add(Thread.currentThread());
                            if (RecordKeys.partition(
                                            RecordKeys.ofObject(one.bucket(), one.key()), 2)
                                    == 0) {
                                view.futureExpirations().add(writesPerExpiration);
                                batches.add(view.open().waitCount());
                            }
                            left.countDown();
                        }
                    });
            try (var _ =
                    LifecycleSweep.start(
                            placement.served(),
                            log,
                            System::currentTimeMillis,
                            Duration.ofDays(1))) {
                assertThat(left.await(1, TimeUnit.MINUTES)).isTrue();
            }
            assertThat(batches).hasSizeBetween(batchesMin, batchesMax);
            assertThat(threads).hasSize(2);
        }
    }

    private static void fill(RoutedMetadata metadata) {
        var _ =
                metadata.execute(
                        new CreateBucket(
                                command(),
                                "b",
                                Given.BUCKET,
                                "me",
                                "",
                                1,
                                false,
                                0,
                                List.of(),
                                RequestOrigin.UNKNOWN));
        for (int i = 0; i < OBJECTS; i++) {
            String key = (i % 4 > 0 ? "gone/" : "kept/") + i;
            var _ =
                    metadata.execute(
                            CommitObject.withoutAnnotations(
                                    command(),
                                    Given.BUCKET,
                                    key,
                                    Given.version(i, 1),
                                    new Always()));
        }
    }

    private CommandLog observedLog(Consumer<Object> onAppend) {
        return new CommandLog() {
            @Override
            public <T> CompletableFuture<LogPosition> append(
                    Topic<T> topic, int partition, byte[] key, T value) {
                onAppend.accept(value);
                return placement.append(topic, partition, key, value);
            }

            @Override
            public int partitionCount(Topic<?> topic) {
                return placement.partitionCount(topic);
            }
        };
    }

    private static ConfigureBucket lifecycle() {
        LifecycleRule rule =
                new LifecycleRule(
                        "r",
                        true,
                        LifecycleFilter.ofPrefix("gone/"),
                        false,
                        new OnDate(0),
                        0,
                        0,
                        0,
                        List.of(),
                        List.of());
        Lifecycle lifecycle =
                new Lifecycle(
                        List.of(rule),
                        TransitionMinimum.ALL_STORAGE_CLASSES_128K,
                        Lifecycle.DAY_MS);
        return new ConfigureBucket(
                command(),
                "b",
                BucketSetting.LIFECYCLE,
                LifecycleDocument.of(lifecycle),
                1,
                Given.BUCKET);
    }

    private static CommandId command() {
        return new CommandId(UUID.randomUUID());
    }
}
