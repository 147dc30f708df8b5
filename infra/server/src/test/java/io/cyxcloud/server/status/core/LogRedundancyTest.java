package io.cyxcloud.server.status.core;

import static org.assertj.core.api.Assertions.assertThat;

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
                    a   | 1 | no redundancy
                    aa  | 2 | losing one replica loses nothing, but stops writes
                    aaa | 2 | any one replica may fail, but not their machine
                    ab  | 2 | losing one machine loses nothing, but stops writes
                    aab | 3 | losing one machine loses nothing, but stops writes
                    abc | 2 | any one machine may fail
                    abC | 2 | losing one machine loses nothing, but stops writes
                    aaB | 3 | writes are rejected
                    """)
    void statesWhatMayFail(String hosts, int minInSync, String tolerance) {
        assertThat(log(hosts, minInSync).summary()).endsWith("; " + tolerance);
    }

    @Test
    void aReplicaThatIsDownRaisesAnAlert() {
        assertThat(log("abc", 2).alert()).isEmpty();
        assertThat(log("abC", 2).alert().map(Alert::critical)).hasValue(false);
        assertThat(log("aB", 2).alert().map(Alert::critical)).hasValue(true);
        assertThat(log("abC", 2).summary())
                .startsWith("2 of 3 replicas in sync on r0, r1, r2 (down);");
    }

    /** Each letter is a replica's host. A capital letter is a replica that is down. */
    private static LogRedundancy log(String hosts, int minInSync) {
        List<LogRedundancy.Replica> replicas =
                IntStream.range(0, hosts.length())
                        .mapToObj(id -> {
                            char host = hosts.charAt(id);
                            return new LogRedundancy.Replica(
                                    id,
                                    "r" + id,
                                    Character.toString(Character.toLowerCase(host)),
                                    Character.isLowerCase(host),
                                    true);
                        })
                        .toList();
        Set<Integer> all = IntStream.range(0, hosts.length()).boxed().collect(Collectors.toSet());
        Set<Integer> live =
                all.stream().filter(id -> replicas.get(id).live()).collect(Collectors.toSet());
        return new LogRedundancy(
                replicas, List.of(new LogRedundancy.Partition(all, live, minInSync)));
    }
}
