package io.cyxcloud.e2e.server;

import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Runs the {@link FaultHarness} on each of {@code -Dlayouts=1x4,3x2}. {@code -Dfaults} is a number
 * of random faults, {@code all}, or a list such as {@code KILL,BIT_FLIPS@2}, where 2 is the
 * victim's disk.
 */
@Tag("faults")
@Tag("long")
class RandomFaultsIT {
    static Stream<String> layouts() {
        return Stream.of(System.getProperty("layouts", "1x4,3x2").split(","));
    }

    @ParameterizedTest
    @MethodSource("layouts")
    void survives(String layout, @TempDir Path directory) throws Exception {
        String faults = System.getProperty("faults", "10");
        try (FaultHarness harness = new FaultHarness(directory, layout)) {
            List<String> items =
                    faults.matches("\\d+|all")
                            ? (faults.equals("all")
                                            ? harness.allFaults()
                                            : harness.randomFaults(Integer.parseInt(faults)))
                                    .stream().map(Fault::name).toList()
                            : List.of(faults.split(","));
            harness.start();

            boolean isAudited = false;
            for (String item : items) {
                String[] parts = item.split("@", 2);
                Fault fault = Fault.valueOf(parts[0]);
                if (parts.length == 1) {
                    harness.inject(fault);
                } else {
                    harness.inject(fault, harness.victim(Integer.parseInt(parts[1])));
                }
                isAudited = fault.damagesShards();
                if (isAudited) {
                    harness.audit();
                }
            }
            if (!isAudited) {
                harness.audit();
            }
            harness.finish();
            ServerFaultsIT.findsPlantedDefects(harness);
        }
    }
}
