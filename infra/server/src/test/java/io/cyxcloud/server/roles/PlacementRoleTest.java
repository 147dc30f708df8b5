package io.cyxcloud.server.roles;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cyxcloud.runtime.config.ConfigLoader;
import java.util.List;
import org.junit.jupiter.api.Test;

class PlacementRoleTest {
    private static long cacheBytes(String setting, long memoryBytes) {
        return PlacementRole.cacheBytes(
                new ConfigLoader().flags(List.of("metadata.cache=" + setting)).load(), memoryBytes);
    }

    @Test
    void cacheScalesWithMemoryUnlessConfigured() {
        assertThat(cacheBytes("0", 1L << 30)).isEqualTo(48L << 20);
        assertThat(cacheBytes("0", 32L << 30)).isEqualTo(1L << 30);
        assertThat(cacheBytes("100MiB", 32L << 30)).isEqualTo(100L << 20);
    }

    @Test
    void rejectsTooSmallCache() {
        assertThatThrownBy(() -> cacheBytes("1MiB", 32L << 30))
                .hasMessage("metadata.cache: expected 0, or 48MiB or more");
    }
}
