package io.cyxcloud.machine.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.events.integrity.Alert;
import io.cyxcloud.machine.core.DiskName;
import io.cyxcloud.machine.log.core.BrokerIds;
import io.cyxcloud.runtime.log.BrokerDisk;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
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
        BrokerDisk disk =
                new BrokerDisk("broker 1", "/log", total << 20, free << 20, freeBytesMin, false);

        assertThat(disk.isFull()).isEqualTo(state.equals("full"));
        assertThat(
                        disk.alert()
                                .map(Alert::critical)
                                .map(full -> full ? "full" : "low")
                                .orElse("ok"))
                .isEqualTo(state);
    }

    @ParameterizedTest
    @CsvSource({
        "m1-d1 m1-d2 m1-d3, 1, false",
        "m1-d1 m2-d1 m3-d1, 1, false",
        "m1-d1 m1-d2 m1-d3, 2, true",
        "m1-d1 m1-d2 m2-d1, 1, true",
        "m1-d1 m1-d2, 1, true",
        "m1-d1, 1, true"
    })
    void aFullDiskRejectsWritesOnlyIfTheLogNeedsIt(String names, int fullCount, boolean rejects) {
        Map<Integer, BrokerDisk> disks = new HashMap<>();
        for (String name : names.split(" ", -1)) {
            disks.put(
                    BrokerIds.unused(DiskName.parse(name).orElseThrow(), List.of()).orElseThrow(),
                    new BrokerDisk(
                            name, "/log", 100, disks.size() < fullCount ? 0 : 90, 10, false));
        }

        List<BrokerDisk> judged = BrokerDisks.tolerateOneFull(disks);

        assertThat(judged.stream().anyMatch(BrokerDisk::isFull)).isEqualTo(rejects);
        assertThat(judged).filteredOn(disk -> disk.alert().isPresent()).hasSize(fullCount);
    }
}
