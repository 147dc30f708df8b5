package io.cyxcloud.admin.minio;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import org.junit.jupiter.api.Test;

class MinioUsageTest {
    @Test
    void aMachineWithoutARespondingDiskIsOffline() {
        ObjectNode status = MinioCall.object();
        ArrayNode disks = status.putArray("disks");
        disks.addObject().put("machine", "m1").put("health", "healthy");
        disks.addObject().put("machine", "m1").put("health", "failed");
        disks.addObject().put("machine", "m2").put("health", "suspected");
        assertThatThrownBy(() -> MinioUsage.servers(status)).hasMessageContaining("not known");
        status.putObject("stored");

        JsonNode info = MinioUsage.servers(status);

        assertThat(info.path("servers").valueStream().map(one -> one.path("state").asText()))
                .containsExactly("online", "offline");
        assertThat(info.at("/backend/offlineDisks").asInt()).isEqualTo(2);
    }
}
