package io.cyxcloud.shardstore.engine.index;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.shardstore.engine.index.SegmentUsage.Sizes;
import io.cyxcloud.testkit.Seeds;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

final class SegmentUsageTest {
    @Test
    void totalsAndOrderMatchARecount() {
        Random random = new Random(Seeds.next());
        SegmentUsage usage = SegmentUsage.of(Map.of(1L, 8L), Map.of(1L, 3L, 2L, 5L));
        for (int step = 0; step < 2_000; step++) {
            long segment = random.nextInt(20);
            switch (random.nextInt(4)) {
                case 0 -> usage.remove(segment);
                case 1 -> usage.setLiveBytes(segment, random.nextInt(5));
                default -> usage.setSizeBytes(segment, random.nextInt(10));
            }
            long cursor = step / 5 % 21;
            assertThat(usage.sizeBytesBefore(cursor))
                    .isEqualTo(
                            usage.all().headMap(cursor).values().stream()
                                    .mapToLong(Sizes::sizeBytes)
                                    .sum());
            assertThat(usage.liveBytes())
                    .isEqualTo(usage.all().values().stream().mapToLong(Sizes::liveBytes).sum());
            assertThat(usage.byGarbage())
                    .containsExactlyElementsOf(
                            usage.all().entrySet().stream()
                                    .map(one ->
                                            new SegmentUsage.Candidate(
                                                    one.getKey(), one.getValue()))
                                    .filter(one -> one.sizes().garbageRatio() > 0)
                                    .sorted()
                                    .toList()
                                    .reversed());
        }
    }
}
