package io.cyxcloud.s3.protocol.core;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PeerTest {
    @ParameterizedTest
    @CsvSource({
        "10.0.0.1, true, true",
        "10.0.0.1, false, false",
        "127.0.0.1, false, true",
        "::1, false, true",
        "0:0:0:0:0:0:0:1, false, true",
        "::127.0.0.1, false, false",
        "1270.0.0.1, false, false",
        "'', false, false"
    })
    void onlyTlsAndLoopbackArePrivate(String address, boolean secure, boolean expected) {
        assertThat(new Peer(address, secure).isPrivate()).isEqualTo(expected);
    }
}
