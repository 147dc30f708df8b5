package io.cyxcloud.s3.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Objects;
import org.junit.jupiter.api.Test;

class AdmissionControlTest {
    private final AdmissionControl admission = new AdmissionControl(2);

    private AdmissionControl.Permit enqueue() {
        return Objects.requireNonNull(admission.tryEnqueue(0));
    }

    private AdmissionControl.Permit acquire() {
        AdmissionControl.Permit permit = enqueue();
        assertThat(permit.awaitAdmission(0)).isTrue();
        return permit;
    }

    private void assertFull() {
        assertThat(enqueue().awaitAdmission(0)).isFalse();
        assertThat(admission.queued()).isZero();
    }

    @Test
    void waitingRequestFreesItsSlot() {
        AdmissionControl.Permit slow = acquire();
        acquire();
        assertFull();
        slow.setWaiting(true);
        slow.setWaiting(true);
        assertThat(admission.inFlight()).isEqualTo(1);
        AdmissionControl.Permit other = acquire();
        assertFull();
        slow.setWaiting(false); // resumes even though the limit is reached
        assertThat(admission.inFlight()).isEqualTo(3);
        other.close();
        assertFull();
        slow.close();
        assertThat(admission.inFlight()).isEqualTo(1);
        acquire().close();
    }

    @Test
    void limitsWaitingRequests() {
        for (int i = 0; i < 5; i++) {
            acquire().setWaiting(true);
        }
        AdmissionControl.Permit last = acquire();
        last.setWaiting(true);
        assertThat(admission.inFlight()).isZero();
        assertFull();
        assertThat(last.isNeededByOthers()).isFalse();
        AdmissionControl.Permit queued = enqueue();
        assertThat(last.isNeededByOthers()).isTrue();
        last.close();
        assertThat(queued.awaitAdmission(0)).isTrue();
    }

    @Test
    void admitsQueuedRequestsInOrder() {
        AdmissionControl.Permit ending = acquire();
        AdmissionControl.Permit slow = acquire();
        AdmissionControl.Permit first = enqueue();
        AdmissionControl.Permit second = enqueue();
        AdmissionControl.Permit third = enqueue();
        assertThat(slow.isNeededByOthers()).isFalse();
        ending.close();
        assertThat(first.awaitAdmission(0)).isTrue();
        slow.setWaiting(true);
        assertThat(second.awaitAdmission(0)).isTrue();
        assertThat(third.awaitAdmission(0)).isFalse();
        third.setWaiting(true); // as when its body is drained
        third.close();
        assertThat(admission.inFlight()).isEqualTo(2);
    }

    @Test
    void limitsTheQueue() {
        for (int i = 0; i < 2 + 2 * AdmissionControl.QUEUE_FACTOR; i++) {
            enqueue();
        }
        assertThat(admission.tryEnqueue(0)).isNull();
    }

    @Test
    void limitsTheMemoryOfQueuedBodies() {
        long large = ServerLimits.UNREAD_BYTES_MAX;
        AdmissionControl.Permit running = acquire();
        acquire();
        assertThat(admission.tryEnqueue(large)).isNotNull();
        AdmissionControl.Permit leaving = Objects.requireNonNull(admission.tryEnqueue(large));
        assertThat(admission.tryEnqueue(1)).isNull();
        enqueue();
        leaving.close();
        leaving.close();
        assertThat(admission.tryEnqueue(large)).isNotNull();
        running.close(); // admits the first upload
        assertThat(admission.tryEnqueue(large)).isNotNull();
        assertThat(admission.tryEnqueue(1)).isNull();
    }

    @Test
    void closingWaitingPermitReleasesIt() {
        AdmissionControl.Permit permit = acquire();
        permit.setWaiting(true);
        permit.close();
        assertThat(admission.inFlight()).isZero();
    }
}
