package io.cyxcloud.shardstore.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.shardstore.client.TransportConfig.Locality;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TransportChoiceTest {
    /** A round trip of -1 ms means not yet measured. */
    @ParameterizedTest
    @CsvSource({
        "TCP,  REMOTE,    80, true,  false",
        "QUIC, LOCAL,     -1, true,  true",
        "QUIC, LOCAL,     -1, false, false",
        "AUTO, LOCAL,     -1, true,  false",
        "AUTO, LOCAL,     80, true,  false",
        "AUTO, REMOTE,    -1, true,  true",
        "AUTO, REMOTE,    80, true,  true",
        "AUTO, REMOTE,    80, false, false",
        "AUTO, REMOTE,     1, true,  false",
        "AUTO, UNKNOWN,   -1, true,  false",
        "AUTO, UNKNOWN,    1, true,  false",
        "AUTO, UNKNOWN,    2, true,  true"
    })
    void locationAndRoundTripDecide(
            Transport mode, Locality place, long roundTripMs, boolean works, boolean quic) {
        long nanos =
                roundTripMs < 0
                        ? TransportChoice.UNMEASURED
                        : TimeUnit.MILLISECONDS.toNanos(roundTripMs);
        assertThat(TransportChoice.useQuic(mode, place, nanos, works)).isEqualTo(quic);
    }
}
