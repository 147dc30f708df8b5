package io.cyxcloud.admin.status.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.admin.status.core.LogRedundancy.Loss;
import io.cyxcloud.events.integrity.Alert;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LogRedundancyTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    a   | 1 | DATA_LOST   | DATA_LOST
                    aa  | 2 | WRITES_STOP | DATA_LOST
                    aaa | 2 | SURVIVED    | DATA_LOST
                    ab  | 2 | WRITES_STOP | WRITES_STOP
                    aab | 3 | WRITES_STOP | WRITES_STOP
                    abc | 2 | SURVIVED    | SURVIVED
                    abc | 1 | DATA_LOST   | DATA_LOST
                    abC | 2 | WRITES_STOP | WRITES_STOP
                    aaB | 3 | WRITES_STOP | DATA_LOST
                    """)
    void ratesTheWorstLoss(String machines, int minInSync, Loss replica, Loss machine) {
        assertThat(log(machines, minInSync).replicaLoss()).isEqualTo(replica);
        assertThat(log(machines, minInSync).machineLoss()).isEqualTo(machine);
    }

    @Test
    void aReplicaThatIsDownRaisesAnAlert() {
        assertThat(log("abc", 2).alert()).isEmpty();
        assertThat(log("abC", 2).alert().map(Alert::critical)).hasValue(false);
        assertThat(log("aB", 2).alert().map(Alert::critical)).hasValue(true);
        assertThat(log("abC", 2).summary())
                .isEqualTo("2 of 3 replicas in sync on r0, r1, r2 (down)");
    }

    /** Each letter is a replica's machine. A capital letter is a replica that is down. */
    static LogRedundancy log(String machines, int minInSync) {
        List<LogRedundancy.Replica> replicas =
                IntStream.range(0, machines.length())
                        .mapToObj(id -> {
                            char machine = machines.charAt(id);
                            return new LogRedundancy.Replica(
                                    id,
                                    "r" + id,
                                    Character.toString(Character.toLowerCase(machine)),
                                    Character.isLowerCase(machine),
                                    true);
                        })
                        .toList();
        Set<Integer> all =
                IntStream.range(0, machines.length()).boxed().collect(Collectors.toSet());
        Set<Integer> live =
                all.stream().filter(id -> replicas.get(id).live()).collect(Collectors.toSet());
        return new LogRedundancy(
                replicas, List.of(new LogRedundancy.Partition(all, live, minInSync)));
    }
}
