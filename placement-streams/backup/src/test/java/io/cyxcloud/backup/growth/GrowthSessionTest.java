package io.cyxcloud.backup.growth;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cyxcloud.events.log.KafkaAccess;
import io.cyxcloud.events.log.LogUnavailableException;
import io.cyxcloud.runtime.log.AdminFutures;
import io.cyxcloud.runtime.log.BrokerDisk;
import io.cyxcloud.testkit.metadata.InMemoryPlacement;
import java.util.List;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.errors.ClusterAuthorizationException;
import org.apache.kafka.common.errors.TimeoutException;
import org.junit.jupiter.api.Test;

class GrowthSessionTest {
    @Test
    void theCopyContinuesIfTheBrokersRefuseToReportTheirDisks() {
        assertThatCode(() -> requireLogSpace(new ClusterAuthorizationException("denied")))
                .doesNotThrowAnyException();
    }

    @Test
    void theCopyWaitsForASlowReport() {
        assertThatThrownBy(() -> requireLogSpace(new TimeoutException()))
                .isInstanceOf(LogUnavailableException.class);
    }

    private static void requireLogSpace(RuntimeException failure) throws InterruptedException {
        KafkaFuture<List<BrokerDisk>> report =
                KafkaFuture.completedFuture(0)
                        .thenApply(_ -> {
                            throw failure;
                        });
        try (var session =
                new GrowthSession(
                        KafkaAccess.of("127.0.0.1:1"),
                        new InMemoryPlacement().route(),
                        () -> AdminFutures.get(report))) {
            session.requireLogSpace();
        }
    }
}
