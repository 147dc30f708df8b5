package io.cyxcloud.placement.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.placement.model.MapStore;
import io.cyxcloud.testkit.Seeds;
import java.nio.charset.StandardCharsets;
import java.util.Random;
import org.apache.kafka.common.utils.Bytes;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/**
 * Tests that a scan over a changing store yields the same digest as a single pass over the final
 * state.
 */
class DigestScanTest {
    private static final int ROUNDS = 200;
    private static final int KEYS = 60;

    private final long seed = Seeds.next();
    private final Random random = new Random(seed);

    @Test
    void digestIncludesChangesBetweenSteps() {
        for (int round = 0; round < ROUNDS; round++) {
            Rows rows = new Rows(new MapStore());
            change(rows, 100);
            DigestScan scan = new DigestScan(DigestScanTest::digested);
            rows.setDigestScan(scan);
            do {
                change(rows, random.nextInt(20));
            } while (!scan.step(rows, 1 + random.nextInt(9)));
            rows.setDigestScan(null);
            DigestScan after = new DigestScan(DigestScanTest::digested);
            assertThat(after.step(rows, Integer.MAX_VALUE)).isTrue();
            assertThat(scan.digest().value())
                    .as("-Dseed=%d, round %d", seed, round)
                    .isEqualTo(after.digest().value());
            assertThat(scan.digest().rowCount()).isEqualTo(after.digest().rowCount());
            assertThat(scan.digest().rowBytes()).isEqualTo(after.digest().rowBytes());
        }
    }

    @Test
    void digestDependsOnKeyRowBoundary() {
        RowsDigest one = new RowsDigest();
        one.add(new byte[] {1, 2}, new byte[] {3});
        RowsDigest other = new RowsDigest();
        other.add(new byte[] {1}, new byte[] {2, 3});
        assertThat(one.value()).isNotEqualTo(other.value());
        one.remove(new byte[] {1, 2}, new byte[] {3});
        assertThat(one.value()).isEqualTo(new RowsDigest().value());
    }

    private void change(Rows rows, int changes) {
        for (int i = 0; i < changes; i++) {
            Bytes key = Bytes.wrap(("k" + random.nextInt(KEYS)).getBytes(StandardCharsets.UTF_8));
            if (random.nextInt(3) == 0) {
                rows.drop(key);
            } else {
                rows.putBytes(key, new byte[] {(byte) random.nextInt(5)});
            }
        }
    }

    /** A filter that omits some rows. */
    private static byte @Nullable [] digested(Bytes key, byte[] row) {
        return row[0] == 0 ? null : row;
    }
}
