package io.cyxcloud.s3.protocol.core;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.testkit.Seeds;
import java.util.Random;
import org.junit.jupiter.api.Test;

class HeaderTextTest {
    /** A string to sign joins values that are UTF-8 with others that are not. */
    @Test
    void joinedValuesKeepEveryOctet() {
        Random random = new Random(Seeds.next());
        StringBuilder octets = new StringBuilder();
        StringBuilder text = new StringBuilder();
        for (int i = 0; i < 500; i++) {
            String value = Character.toString(random.nextInt(1 << random.nextInt(7, 21)));
            if (value.charAt(0) > 0xFF) {
                value = new String(value.getBytes(UTF_8), ISO_8859_1);
            }
            octets.append(value);
            text.append(HeaderText.decode(value));

            assertThat(HeaderText.encode(text.toString())).isEqualTo(octets.toString());
        }
    }
}
