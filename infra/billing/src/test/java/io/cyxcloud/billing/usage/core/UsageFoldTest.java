package io.cyxcloud.billing.usage.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.billing.usage.core.RandomUsage.TimedEvent;
import io.cyxcloud.events.access.AccessRecord;
import io.cyxcloud.events.bucket.BucketEvent;
import io.cyxcloud.events.bucket.BucketEvent.BucketCreated;
import io.cyxcloud.events.bucket.BucketEvent.BucketDeleted;
import io.cyxcloud.events.disk.DiskEvent;
import io.cyxcloud.events.object.ObjectAttributes;
import io.cyxcloud.events.object.ObjectBody.Inline;
import io.cyxcloud.events.object.ObjectContent;
import io.cyxcloud.events.object.ObjectEvent.ObjectCommitted;
import io.cyxcloud.events.object.ObjectEvent.SharedSizeChanged;
import io.cyxcloud.events.object.ObjectIdentity;
import io.cyxcloud.events.object.ObjectVersion;
import io.cyxcloud.events.usage.AccountKind;
import io.cyxcloud.events.usage.AccountUsage;
import io.cyxcloud.events.usage.Day;
import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.CommandId;
import io.cyxcloud.events.value.DeletionId;
import io.cyxcloud.events.value.RequestOrigin;
import io.cyxcloud.events.value.VersionId;
import io.cyxcloud.events.value.WrappedKey;
import io.cyxcloud.testkit.Seeds;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class UsageFoldTest {
    private static final int LOGS = 20;

    private static final class InMemorySizes implements SizeStore {
        private final Map<Bytes, Long> sizes = new HashMap<>();

        @Override
        public long get(byte[] key) {
            return sizes.getOrDefault(Bytes.copyOf(key), 0L);
        }

        @Override
        public void put(byte[] key, long size) {
            sizes.put(Bytes.copyOf(key), size);
        }
    }

    private final long seed = Seeds.next();
    private final Random random = new Random(seed);

    @Test
    void matchesModelForAnyPartitionOrderAndDayRange() {
        for (int log = 0; log < LOGS; log++) {
            RandomUsage usage = new RandomUsage(random);
            List<UsageStatement> expected =
                    IntStream.range(0, RandomUsage.DAYS)
                            .mapToObj(day -> usage.statement(RandomUsage.FIRST.plus(day)))
                            .toList();
            Day last = RandomUsage.FIRST.plus(RandomUsage.DAYS - 1);
            assertThat(fold(usage, DayRange.of(RandomUsage.FIRST, last)))
                    .as("-Dseed=%d, log %d", seed, log)
                    .isEqualTo(expected);
            for (UsageStatement day : expected) {
                assertThat(fold(usage, DayRange.of(day.day(), day.day())))
                        .as("-Dseed=%d, log %d", seed, log)
                        .containsExactly(day);
            }
        }
    }

    /** A reader repeats the records that a baseline includes beyond its end. */
    @Test
    void baselinesGiveExactStatementsForLaterDays() {
        for (int log = 0; log < LOGS; log++) {
            RandomUsage usage = new RandomUsage(random);
            Day day = RandomUsage.FIRST.plus(random.nextInt(RandomUsage.DAYS));
            for (List<TimedEvent> partition : usage.partitions) {
                for (int round = 0; round < 2; round++) {
                    long before =
                            partition.stream().filter(at -> at.atMs() < day.beginMs()).count();
                    int cut = random.nextInt((int) before + 1);
                    partition.addAll(
                            cut, List.copyOf(partition.subList(random.nextInt(cut + 1), cut)));
                }
            }
            assertThat(fold(usage, DayRange.of(day, day)))
                    .as("-Dseed=%d, log %d", seed, log)
                    .containsExactly(usage.statement(day));
        }
    }

    private List<UsageStatement> fold(RandomUsage usage, DayRange days) {
        BucketOwnership buckets = new BucketOwnership();
        DiskAvailability disks = new DiskAvailability();
        for (TimedEvent at : usage.ownerEvents) {
            switch (at.event()) {
                case BucketEvent event -> buckets.apply(event, at.atMs());
                case DiskEvent event -> disks.apply(event, at.atMs());
                default -> throw new AssertionError(at);
            }
        }
        UsageFold fold = new UsageFold(days, buckets, disks, new InMemorySizes());
        usage.interleaved(random).forEach(at -> fold.apply(at.event(), at.atMs()));
        return fold.statements();
    }

    /** A DeleteBucket request is logged after its bucket is gone. */
    @Test
    void billsRequestToLastOwnerOfBucketName() {
        BucketOwnership buckets = new BucketOwnership();
        CommandId command = new CommandId(new UUID(0, 0));
        for (int i = 0; i < 2; i++) {
            BucketId bucket = new BucketId(new UUID(0, i));
            buckets.apply(
                    new BucketCreated(
                            command, "b", bucket, "o" + i, "", 0, false, RequestOrigin.UNKNOWN),
                    100L * i);
            buckets.apply(
                    new BucketDeleted(
                            command,
                            "b",
                            bucket,
                            new DeletionId(new UUID(0, 0)),
                            0,
                            RequestOrigin.UNKNOWN),
                    100L * i + 50);
        }
        DayRange days = DayRange.of(Day.of(0), Day.of(0));
        UsageFold fold = new UsageFold(days, buckets, new DiskAvailability(), new InMemorySizes());
        fold.apply(request(), 60);
        fold.apply(request(), 99);
        fold.apply(request(), 160);
        assertThat(fold.statements().getFirst().lines())
                .containsExactly(
                        new AccountUsage(AccountKind.TENANT, "o0", 0, 2, 20),
                        new AccountUsage(AccountKind.TENANT, "o1", 0, 1, 10));
    }

    @Test
    void billsSharedSizesAndNotRetainedObjects() {
        CommandId command = new CommandId(new UUID(0, 0));
        BucketId bucket = new BucketId(new UUID(0, 1));
        BucketOwnership buckets = new BucketOwnership();
        buckets.apply(
                new BucketCreated(command, "b", bucket, "o", "", 0, false, RequestOrigin.UNKNOWN),
                0);
        DayRange days = DayRange.of(Day.of(0), Day.of(0));
        UsageFold fold = new UsageFold(days, buckets, new DiskAvailability(), new InMemorySizes());
        var key = new WrappedKey("kek", Bytes.EMPTY, Bytes.copyOf(new byte[8]));
        var version =
                new ObjectVersion(
                        new ObjectIdentity(new VersionId(command.value()), 0),
                        ObjectContent.withoutParts("e", Map.of(), new Inline(key, Bytes.EMPTY, 7)),
                        ObjectAttributes.DEFAULT);

        fold.apply(
                new ObjectCommitted(
                        command,
                        bucket.retained(),
                        "k",
                        version,
                        null,
                        1,
                        false,
                        RequestOrigin.CLONES),
                0);
        fold.apply(new SharedSizeChanged(bucket, 0, 1, 100), 0);
        fold.apply(new SharedSizeChanged(bucket, 1, 1, 10), 0);
        fold.apply(new SharedSizeChanged(bucket, 0, 0, 0), 3_600_000);

        assertThat(fold.statements().getFirst().lines())
                .containsExactly(new AccountUsage(AccountKind.TENANT, "o", 100 + 24 * 10, 0, 0));
    }

    @Test
    void aNegativeShareCountsFromItsOwnTimeEvenIfItArrivesLate() {
        BucketId bucket = new BucketId(new UUID(0, 1));
        BucketOwnership buckets = new BucketOwnership();
        buckets.apply(
                new BucketCreated(
                        new CommandId(new UUID(0, 0)),
                        "b",
                        bucket,
                        "o",
                        "",
                        0,
                        false,
                        RequestOrigin.UNKNOWN),
                0);
        DayRange days = DayRange.of(Day.of(0), Day.of(0));
        UsageFold fold = new UsageFold(days, buckets, new DiskAvailability(), new InMemorySizes());

        fold.apply(new SharedSizeChanged(bucket, 0, 2, 100), 0);
        fold.apply(new SharedSizeChanged(bucket, 0, 0, 0), Day.LENGTH_MS);
        fold.apply(new SharedSizeChanged(bucket, 1, -1, -30), 3_600_000);
        fold.apply(new SharedSizeChanged(bucket, 1, -2, -100), 7_200_000);

        assertThat(fold.statements().getFirst().lines())
                .containsExactly(new AccountUsage(AccountKind.TENANT, "o", 100 + 70, 0, 0));
    }

    /** At certain sizes, a hash table resizes even when it is only accessed with existing keys. */
    @Test
    void countsEachBucketOnceForAnyBucketCount() {
        CommandId command = new CommandId(new UUID(0, 0));
        DayRange days = DayRange.of(Day.of(0), Day.of(0));
        for (int count = 1; count <= 400; count++) {
            BucketOwnership buckets = new BucketOwnership();
            UsageFold fold =
                    new UsageFold(days, buckets, new DiskAvailability(), new InMemorySizes());
            for (int i = 0; i < count; i++) {
                BucketId bucket = new BucketId(new UUID(0, 16L * i * i + i % 16));
                buckets.apply(
                        new BucketCreated(
                                command, "b", bucket, "o", "", 0, false, RequestOrigin.UNKNOWN),
                        i);
                fold.apply(request(), i);
            }

            assertThat(fold.statements().getFirst().lines())
                    .containsExactly(
                            new AccountUsage(AccountKind.TENANT, "o", 0, count, 10L * count));
        }
    }

    private static AccessRecord request() {
        return new AccessRecord(
                "", 0, 1, "GET", "", "b", "", "", 200, "", false, 0, 10, "", "", "", false, "", 4,
                "", "");
    }
}
