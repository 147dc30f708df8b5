package io.cyxcloud.machine.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.machine.core.MachineEntry;
import io.cyxcloud.machine.peer.PeerCall.PortQuery;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class PortProbeTest {
    private static final int PORT = TestMachine.PORTS.metadata();
    private static final MachineEntry MACHINE =
            MachineEntry.of(2, new UUID(0, 2), "127.0.0.2", TestMachine.PORTS, 9000);

    private final List<PortQuery> queries = new ArrayList<>();

    @Test
    void stoppedRoleIsNotBlockedAndCostsFewQueries() {
        PortProbe probe = probe(false);

        for (int i = 0; i < 20; i++) {
            assertThat(probe.findBlocked(MACHINE)).isEmpty();
        }

        assertThat(queries).hasSize(2);
    }

    @Test
    void refusedPortOfRunningRoleIsBlockedUntilItAccepts() throws IOException {
        PortProbe probe = probe(true);

        assertThat(probe.findBlocked(MACHINE)).hasValue(PORT);
        assertThat(probe.findBlocked(MACHINE)).hasValue(PORT);
        try (var _ = new ServerSocket(PORT, 0, InetAddress.ofLiteral(MACHINE.address()))) {
            assertThat(probe.findBlocked(MACHINE)).isEmpty();
        }

        assertThat(queries).containsExactly(new PortQuery(PORT, false), new PortQuery(PORT, true));
    }

    private PortProbe probe(boolean roleListens) {
        return new PortProbe((_, query) -> {
            queries.add(query);
            return roleListens;
        });
    }
}
