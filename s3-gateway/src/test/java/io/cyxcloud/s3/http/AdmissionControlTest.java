package io.cyxcloud.s3.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Objects;
import org.junit.jupiter.api.Test;

class AdmissionControlTest {
    private final AdmissionControl admission = new AdmissionControl(2);

    private AdmissionControl.Permit acquire() {
        return Objects.requireNonNull(admission.tryAcquire());
    }

    @Test
    void waitingRequestFreesItsSlot() {
        AdmissionControl.Permit slow = acquire();
        acquire();
        assertThat(admission.tryAcquire()).isNull();
        slow.setWaiting(true);
        slow.setWaiting(true);
        assertThat(admission.inFlight()).isEqualTo(1);
        AdmissionControl.Permit other = acquire();
        assertThat(admission.tryAcquire()).isNull();
        slow.setWaiting(false); // resumes even though the limit is reached
        assertThat(admission.inFlight()).isEqualTo(3);
        other.close();
        assertThat(admission.tryAcquire()).isNull();
        slow.close();
        assertThat(admission.inFlight()).isEqualTo(1);
        acquire().close();
    }

    @Test
    void limitsWaitingRequests() {
        for (int i = 0; i < 6; i++) {
            acquire().setWaiting(true);
        }
        assertThat(admission.inFlight()).isZero();
        assertThat(admission.tryAcquire()).isNull();
    }

    @Test
    void closingWaitingPermitReleasesIt() {
        AdmissionControl.Permit permit = acquire();
        permit.setWaiting(true);
        permit.close();
        assertThat(admission.inFlight()).isZero();
    }
}
