package io.cyxcloud.s3.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Objects;
import org.junit.jupiter.api.Test;

class AdmissionTest {
    private final Admission admission = new Admission(2);

    private Admission.Place enter() {
        return Objects.requireNonNull(admission.enter());
    }

    @Test
    void whoWaitsForItsClientMakesRoomForAnother() {
        Admission.Place slow = enter();
        enter();
        assertThat(admission.enter()).isNull();
        slow.setWaiting(true);
        slow.setWaiting(true);
        assertThat(admission.inFlight()).isEqualTo(1);
        Admission.Place other = enter();
        assertThat(admission.enter()).isNull();
        slow.setWaiting(false); // resumes even though the limit is reached
        assertThat(admission.inFlight()).isEqualTo(3);
        other.close();
        assertThat(admission.enter()).isNull();
        slow.close();
        assertThat(admission.inFlight()).isEqualTo(1);
        enter().close();
    }

    @Test
    void thoseThatWaitAreBoundedToo() {
        for (int i = 0; i < 6; i++) {
            enter().setWaiting(true);
        }
        assertThat(admission.inFlight()).isZero();
        assertThat(admission.enter()).isNull();
    }

    @Test
    void closingEndsAWait() {
        Admission.Place place = enter();
        place.setWaiting(true);
        place.close();
        assertThat(admission.inFlight()).isZero();
    }
}
