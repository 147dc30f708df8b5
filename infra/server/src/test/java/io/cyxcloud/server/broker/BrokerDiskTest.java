package io.cyxcloud.server.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.events.integrity.Alert;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class BrokerDiskTest {
    @ParameterizedTest
    @CsvSource({
        // total MiB, free MiB, configured MiB, state
        "256000, 25600, 0, ok",
        "10000000, 5000, 0, ok",
        "256000, 4000, 0, low",
        "256000, 512, 0, low",
        "256000, 511, 0, full",
        "256000, 25600, 30000, full",
        "8192, 1000, 0, ok",
        "8192, 800, 0, low",
        "8192, 255, 0, full",
        "64, 50, 0, ok",
        "64, 20, 0, low",
        "64, 1, 0, full"
    })
    void alertsEarlyAndRejectsWritesLate(long total, long free, long configured, String state) {
        long freeBytesMin = BrokerDisk.freeBytesMin(total << 20, configured << 20);
        BrokerDisk disk = new BrokerDisk(1, "/log", total << 20, free << 20, freeBytesMin);

        assertThat(disk.isFull()).isEqualTo(state.equals("full"));
        assertThat(
                        disk.alert()
                                .map(Alert::critical)
                                .map(full -> full ? "full" : "low")
                                .orElse("ok"))
                .isEqualTo(state);
    }
}
