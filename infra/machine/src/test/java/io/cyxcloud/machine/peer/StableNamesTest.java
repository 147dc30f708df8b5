package io.cyxcloud.machine.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.cyxcloud.machine.core.MachineEntry;
import io.cyxcloud.machine.core.MachineState;
import io.cyxcloud.machine.core.PortBlock;
import io.cyxcloud.machine.core.Roster;
import io.cyxcloud.runtime.error.OperatorException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

class StableNamesTest {
    @Test
    void namesFollowTheRoster() throws Exception {
        Roster first =
                Roster.of(UUID.randomUUID(), machine(1))
                        .withMachine(machine(2))
                        .withMachine(machine(3).withState(MachineState.REMOVED));
        AtomicReference<Roster> roster = new AtomicReference<>(first);
        StableNames.install(roster::get, 1, "127.0.0.1");

        assertThat(resolve(first.host(1))).isEqualTo("127.0.0.1");
        assertThat(resolve(first.host(2))).isEqualTo("10.0.0.2");
        assertThat(InetAddress.getByName("localhost").isLoopbackAddress()).isTrue();
        for (int absent : List.of(3, 4)) {
            assertThatThrownBy(() -> resolve(first.host(absent)))
                    .isInstanceOf(UnknownHostException.class);
        }

        roster.set(first.withMachine(2, entry -> entry.withAddress("10.0.0.9")));
        // The bound is below the JDK's default cache time.
        await().atMost(Duration.ofSeconds(25))
                .until(() -> resolve(first.host(2)).equals("10.0.0.9"));
    }

    @Test
    void theOwnAddressChangesOnlyWhenItIsGone() {
        List<String> peers = List.of("127.0.0.5");
        assertThat(OwnAddress.follow("127.0.0.1", peers)).isEqualTo("127.0.0.1");
        assertThat(OwnAddress.follow("198.51.100.77", peers)).startsWith("127.0.0.");
        assertThat(OwnAddress.detect("10.1.2.3")).isEqualTo("10.1.2.3");
        for (String wrong : List.of("0.0.0.0", "example.org")) {
            assertThatThrownBy(() -> OwnAddress.detect(wrong))
                    .isInstanceOf(OperatorException.class);
        }
    }

    private static String resolve(String host) throws UnknownHostException {
        return InetAddress.getByName(host).getHostAddress();
    }

    private static MachineEntry machine(int number) {
        return MachineEntry.of(
                number, UUID.randomUUID(), "10.0.0." + number, new PortBlock(7300), 9000);
    }
}
