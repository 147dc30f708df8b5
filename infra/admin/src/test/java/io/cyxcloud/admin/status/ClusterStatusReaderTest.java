package io.cyxcloud.admin.status;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.events.value.ClusterMap;
import io.cyxcloud.events.value.DiskEndpoint;
import io.cyxcloud.events.value.DiskHealth;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.events.value.DiskInfo;
import io.cyxcloud.events.value.DiskLocation;
import io.cyxcloud.events.value.StorageClass;
import io.cyxcloud.placement.api.query.ChunkCoding;
import io.cyxcloud.placement.api.query.ChunkCount;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ClusterStatusReaderTest {
    @ParameterizedTest
    @CsvSource({
        "HEALTHY,FAILED,false,true",
        "DRAINING,OFFLINE,false,true",
        "HEALTHY,HEALTHY,true,true",
        "HEALTHY,SUSPECTED,false,false",
        "FAILED,OFFLINE,false,false"
    })
    void aCountIsBehindIfADiskHasLeftSince(
            DiskHealth counted, DiskHealth now, boolean isRecounting, boolean isBehind) {
        var count = new ClusterStatusReader.Count(List.of(), isRecounting, 0, map(counted));
        assertThat(count.isBehind(map(now))).isEqualTo(isBehind);
    }

    @ParameterizedTest
    @CsvSource({"false, 700", "true,"})
    void theBacklogOfReencodingIsUnknownDuringARecount(boolean isRecounting, Long bytes) {
        var wide =
                new ChunkCount(
                        ChunkCoding.of(StorageClass.STANDARD),
                        14,
                        4,
                        false,
                        1,
                        700,
                        List.of(),
                        false);
        ClusterMap oneDisk = map(DiskHealth.HEALTHY);
        var count = new ClusterStatusReader.Count(List.of(wide), isRecounting, 0, oneDisk);
        assertThat(count.outdatedBytes(oneDisk).orElse(null)).isEqualTo(bytes);
    }

    private static ClusterMap map(DiskHealth health) {
        var location = new DiskLocation("dc", "r");
        var disk = new DiskInfo(new DiskId("d"), location, new DiskEndpoint("h", 1), 1, health);
        return new ClusterMap(1, List.of(disk));
    }
}
