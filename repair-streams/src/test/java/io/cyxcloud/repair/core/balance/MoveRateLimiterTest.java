package io.cyxcloud.repair.core.balance;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.events.value.DiskEndpoint;
import io.cyxcloud.events.value.DiskHealth;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.events.value.DiskInfo;
import io.cyxcloud.events.value.DiskLocation;
import io.cyxcloud.repair.core.pace.BackgroundThrottle;
import io.cyxcloud.testkit.Seeds;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

class MoveRateLimiterTest {
    private static final DiskId DISK = new DiskId("n1");
    private static final DiskInfo SOURCE = disk(DISK);
    private static final DiskInfo TARGET = disk(new DiskId("n3"));
    private static final int HOUR_S = 3_600;
    private static final int STEPS_PER_SECOND = 5;
    private static final long BYTES_PER_HOUR = 10_000_000_000L;

    private static DiskInfo disk(DiskId id) {
        return new DiskInfo(
                id,
                new DiskLocation("dc1", "r1"),
                new DiskEndpoint("localhost", 1),
                1,
                DiskHealth.HEALTHY);
    }

    /**
     * Checks every one-hour window of five hours, at one-minute offsets, with random shard sizes.
     */
    @Test
    void busyDiskStaysWithinTenPercentOfItsRateLimit() {
        long seed = Seeds.next();
        Random random = new Random(seed);
        MoveRateLimiter rateLimiter = new MoveRateLimiter(BYTES_PER_HOUR, BYTES_PER_HOUR);
        int hour = HOUR_S * STEPS_PER_SECOND;
        long[] movedBytes = new long[5 * hour + 1]; // cumulative, by step
        long nowMs = 1_700_000_000_000L;
        rateLimiter.advance(nowMs, BackgroundThrottle.FULL);
        for (int step = 0; step < 5 * hour; step++) {
            nowMs += 100 + random.nextInt(200); // steps are irregular
            rateLimiter.advance(nowMs, BackgroundThrottle.FULL);
            movedBytes[step + 1] = movedBytes[step];
            while (rateLimiter.permits(DISK)) {
                long bytes = 1L + random.nextInt(6 << 20);
                rateLimiter.consume(SOURCE, TARGET, bytes);
                movedBytes[step + 1] += bytes;
            }
        }
        for (int from = 0; from <= 4 * hour; from += 60 * STEPS_PER_SECOND) {
            assertThat((double) (movedBytes[from + hour] - movedBytes[from]) / BYTES_PER_HOUR)
                    .as("-Dseed=" + seed + " from step " + from)
                    .isBetween(0.9, 1.1);
        }
    }

    @Test
    void withoutALimitTheRateFallsFromDiskSpeedToTheFloor() {
        MoveRateLimiter rateLimiter = new MoveRateLimiter(0, 1);
        long[] movedBytes = new long[2];
        for (int ms = 0; ms < 120_000; ms += 200) {
            rateLimiter.advance(ms, new BackgroundThrottle(ms < 60_000 ? 1 : 0.12, Map.of()));
            for (; rateLimiter.permits(DISK); movedBytes[ms / 60_000] += 1 << 20) {
                rateLimiter.consume(SOURCE, TARGET, 1 << 20);
            }
        }
        assertThat(movedBytes[0] / 60).isGreaterThan(1_000_000_000L);
        assertThat(60.0 * movedBytes[1] / BYTES_PER_HOUR).isBetween(0.98, 1.02);
    }

    @Test
    void idleDiskAccumulatesOnlyOneBurst() {
        MoveRateLimiter rateLimiter = new MoveRateLimiter(3_600_000, 3_600_000);
        rateLimiter.advance(100L * HOUR_S * 1_000, BackgroundThrottle.FULL);
        int count = 0;
        for (; rateLimiter.permits(DISK); count++) {
            rateLimiter.consume(SOURCE, TARGET, 100);
        }
        assertThat(count).as("half a second of its budget").isEqualTo(5);
        rateLimiter.advance(100L * HOUR_S * 1_000 - 5_000, BackgroundThrottle.FULL);
        assertThat(rateLimiter.permits(DISK)).as("a clock that goes back").isFalse();
        assertThat(rateLimiter.permits(new DiskId("n2"))).isTrue();
    }

    @Test
    void oversizedShardIsRepaidBeforeNextMove() {
        MoveRateLimiter rateLimiter = new MoveRateLimiter(3_600_000, 3_600_000);
        rateLimiter.advance(1, BackgroundThrottle.FULL);
        rateLimiter.consume(SOURCE, TARGET, 7_200_000);
        rateLimiter.advance(1 + 7_100_000, BackgroundThrottle.FULL);
        assertThat(rateLimiter.permits(DISK)).isFalse();
        rateLimiter.advance(1 + 7_200_000, BackgroundThrottle.FULL);
        assertThat(rateLimiter.permits(DISK)).isTrue();
    }
}
