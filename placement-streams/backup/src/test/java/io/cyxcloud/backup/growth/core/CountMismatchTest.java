package io.cyxcloud.backup.growth.core;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class CountMismatchTest {
    @Test
    void advisesTheLowestCountThatEveryTopicCanReach() {
        assertThat(finding(100, 100, 100)).isEmpty();
        assertThat(finding(3, 12, 12)).isEmpty();
        assertThat(finding(3, 3, 6)).contains("unequal", "purges", "topics grow 6'");
        assertThat(finding(3, 7, 7)).contains("invalid", "topics grow 12'");
        assertThat(finding(3, 50, 50)).contains("restore the log");
    }

    private static String finding(int initialCount, Integer... counts) {
        return CountMismatch.find(initialCount, List.of(counts))
                .map(CountMismatch::finding)
                .orElse("");
    }
}
