package io.cyxcloud.placement.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.placement.api.query.StoredSize;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Queue;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class InlineLimitTest {
    private final Queue<StoredSize> backlogs = new ArrayDeque<>();
    private final InlineLimit limit =
            new InlineLimit(
                    100, () -> Stream.of(StoredSize.NONE, backlogs.remove()), Runnable::run);

    @Test
    void divertsWritesFromTheBoundUntilHalfOfIt() {
        StoredSize max = InlineLimit.UNPACKED_MAX;
        assertThat(limitAfter(max)).isEqualTo(100);
        assertThat(limitAfter(new StoredSize(max.objectCount() + 1, 1))).isZero();
        assertThat(limitAfter(max)).isZero();
        assertThat(limitAfter()).as("after a failed check").isZero();
        assertThat(limitAfter(new StoredSize(max.objectCount() / 2, 1))).isEqualTo(100);
        assertThat(limitAfter(new StoredSize(1, max.sizeBytes() + 1))).isZero();
    }

    private int limitAfter(StoredSize... responses) {
        Collections.addAll(backlogs, responses);
        for (int i = 1; i < InlineLimit.WRITES_PER_CHECK; i++) {
            var _ = limit.getAsInt();
        }
        assertThat(backlogs).hasSameSizeAs(responses);
        return limit.getAsInt();
    }
}
