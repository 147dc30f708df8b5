package io.cyxcloud.s3.proxy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.cyxcloud.s3.protocol.core.Peer;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TrustedProxiesTest {
    private static final List<String> RANGES = List.of("10.0.0.0/8", "fd00::1");
    private static final TrustedProxies X_FORWARDED = TrustedProxies.parse(RANGES, "x-forwarded");
    private static final TrustedProxies FORWARDED = TrustedProxies.parse(RANGES, "forwarded");
    private static final Peer PROXY = new Peer("10.0.0.1", true, "1.3");

    private static Peer client(TrustedProxies proxies, Peer peer, Map<String, List<String>> sent) {
        return proxies.client(peer, name -> sent.getOrDefault(name, List.of()));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    1.2.3.4                      | https              | 1.2.3.4              | true
                    1.2.3.4                      | http               | 1.2.3.4              | false
                    1.2.3.4                      | ''                 | 1.2.3.4              | false
                    ''                           | https              | ''                   | true
                    9.9.9.9, 1.2.3.4             | https, http        | 1.2.3.4              | false
                    10.0.0.9, 1.2.3.4            | http               | 1.2.3.4              | false
                    "9.9.9.9, 1.2.3.4            | http               | 1.2.3.4              | false
                    9.9.9.9, 1.2.3.4, 10.0.0.2   | HTTPS              | 1.2.3.4              | true
                    9.9.9.9, 1.2.3.4, fd00::1    | http, https, http  | 1.2.3.4              | true
                    10.0.0.3, 10.0.0.2           | http               | 10.0.0.3             | false
                    1.2.3.4:5678                 | http               | 1.2.3.4              | false
                    ::ffff:1.2.3.4               | http               | 1.2.3.4              | false
                    [2001:db8::7]:443            | http               | 2001:db8:0:0:0:0:0:7 | false
                    9.9.9.9, unknown             | http               | ''                   | false
                    9.9.9.9, localhost           | http               | ''                   | false
                    9.9.9.9, 127.1               | http               | ''                   | false
                    9.9.9.9, 1.2.3.400           | http               | ''                   | false
                    """)
    void readsXForwarded(String nodes, String protocols, String address, boolean secure) {
        var sent =
                Map.of("x-forwarded-for", List.of(nodes), "x-forwarded-proto", List.of(protocols));
        assertThat(client(X_FORWARDED, PROXY, sent)).isEqualTo(new Peer(address, secure));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    for=1.2.3.4;proto=https                        | 1.2.3.4              | true
                    Proto="https"; For="[2001:db8::7]:1"           | 2001:db8:0:0:0:0:0:7 | true
                    for=9.9.9.9;proto=https, for=1.2.3.4           | 1.2.3.4              | false
                    for=1.2.3.4;proto=https, for=10.0.0.2          | 1.2.3.4              | true
                    for=9.9.9.9;proto=https;x=", for=1.2.3.4       | 1.2.3.4              | false
                    for=1.2.3.4;host="a,for=9.9.9.9;proto=https"   | 1.2.3.4              | false
                    for=1.2.3.4;host="a\\",for=9.9.9.9"            | 1.2.3.4              | false
                    for=1.2.3.4;host=a;for=9.9.9.9                 | ''                   | false
                    for=9.9.9.9, for=_hidden;proto=https           | ''                   | true
                    """)
    void readsForwarded(String header, String address, boolean secure) {
        assertThat(client(FORWARDED, PROXY, Map.of("forwarded", List.of(header))))
                .isEqualTo(new Peer(address, secure));
    }

    @Test
    void theLastHeaderLineIsTheNearestHop() {
        var sent = Map.of("x-forwarded-for", List.of("9.9.9.9", "1.2.3.4"));
        assertThat(client(X_FORWARDED, PROXY, sent).address()).isEqualTo("1.2.3.4");
    }

    @Test
    void ignoresOtherSendersAndTheOtherKindOfHeader() {
        var xForwarded = Map.of("x-forwarded-for", List.of("9.9.9.9"));
        var forwarded = Map.of("forwarded", List.of("for=9.9.9.9"));
        Peer stranger = new Peer("11.0.0.1", false);
        assertThat(client(X_FORWARDED, stranger, xForwarded)).isEqualTo(stranger);
        assertThat(client(FORWARDED, stranger, forwarded)).isEqualTo(stranger);
        assertThat(client(TrustedProxies.NONE, PROXY, xForwarded)).isEqualTo(PROXY);
        assertThat(client(X_FORWARDED, PROXY, forwarded)).isEqualTo(PROXY);
        assertThat(client(FORWARDED, PROXY, xForwarded)).isEqualTo(PROXY);
    }

    @Test
    void rejectsInvalidSettings() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> TrustedProxies.parse(List.of("proxy.local"), "forwarded"))
                .withMessageContaining("gateway.trustedProxies proxy.local");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> TrustedProxies.parse(RANGES, "both"))
                .withMessageContaining("gateway.proxyHeaders both");
    }
}
