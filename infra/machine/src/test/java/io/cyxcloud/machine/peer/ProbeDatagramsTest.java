package io.cyxcloud.machine.peer;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ProbeDatagramsTest {
    private final ProbeDatagrams sender = new ProbeDatagrams(1);
    private final ProbeDatagrams receiver = new ProbeDatagrams(2);
    private final List<Long> accepted = new ArrayList<>();

    @Test
    void rejectsChangedAndRedirectedDatagrams() {
        for (int i = 0; i < ProbeDatagrams.SIZE_BYTES; i++) {
            byte[] changed = datagram(sender, receiver, 7);
            changed[i] ^= 1;
            receive(changed);
        }
        receive(datagram(sender, new ProbeDatagrams(2), 7));
        receive(datagram(sender, receiver, 6));
        assertThat(accepted).containsExactly(6L);
    }

    @Test
    void rejectsEarlierBurstsAndEarlierProcesses() {
        List.of(17, 16, 15).forEach(sequence -> receive(datagram(sender, receiver, sequence)));
        byte[] beforeRestart = datagram(sender, receiver, 18);
        receive(datagram(new ProbeDatagrams(1), receiver, 0));
        receive(beforeRestart);
        assertThat(accepted).containsExactly(17L, 16L, 0L);
    }

    private static byte[] datagram(ProbeDatagrams from, ProbeDatagrams to, long sequence) {
        from.trust(2, to.secret());
        to.trust(1, from.secret());
        return from.encode(2, sequence).orElseThrow();
    }

    private void receive(byte[] datagram) {
        receiver.decode(datagram, (_, sequence) -> accepted.add(sequence));
    }
}
