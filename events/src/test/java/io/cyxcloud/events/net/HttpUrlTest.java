package io.cyxcloud.events.net;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HttpUrlTest {
    @ParameterizedTest
    @CsvSource({
        "http://host, true, true",
        "https://host:65535/, true, true",
        "http://[::1]:9000, true, true",
        "https://host/path?query, true, false",
        "http://host?query, true, false",
        "http://user:password@host, true, false",
        "http://host:65536, false, false",
        "http://host:99999999999, false, false",
        "http://two words, false, false",
        "http:///path, false, false",
        "ftp://host, false, false",
        "host:9000, false, false",
        "'', false, false"
    })
    void acceptsOnlyUrlsThatAClientCanUse(String text, boolean isUrl, boolean isOrigin) {
        assertThat(HttpUrl.parse(text).isPresent()).isEqualTo(isUrl);
        assertThat(HttpUrl.parseOrigin(text).isPresent()).isEqualTo(isOrigin);
    }
}
