package io.cyxcloud.s3.identity;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

class IdentityLeaseTest {
    private long seconds;
    private OptionalLong end = OptionalLong.of(5);
    private final IdentityLease lease =
            new IdentityLease(() -> end.orElseThrow(), () -> seconds * 1_000_000_000);

    @Test
    void outlastsAFailoverButNotALongOutage() throws InterruptedException {
        assertThat(isValidAfter(629, 5)).isTrue();
        end = OptionalLong.empty();
        assertThat(isValidAfter(90, 5)).isTrue();
        assertThat(isValidAfter(1, 5)).isFalse();
        end = OptionalLong.of(5);
        assertThat(isValidAfter(1, 5)).isTrue();
    }

    @Test
    void endsWhileTheReaderIsStuck() throws InterruptedException {
        assertThat(isValidAfter(120, 4)).isFalse();
        end = OptionalLong.of(9); // A reader of a busy topic is always a little behind.
        assertThat(isValidAfter(1, 5)).isTrue();
    }

    private boolean isValidAfter(int secondCount, long nextOffset) throws InterruptedException {
        for (int i = 0; i < secondCount; i++) {
            seconds++;
            lease.renew(nextOffset);
        }
        return lease.isValid();
    }
}
