package io.cyxcloud.runtime.wiring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cyxcloud.events.value.ClusterMap;
import io.cyxcloud.events.value.DiskEndpoint;
import io.cyxcloud.events.value.DiskHealth;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.events.value.DiskInfo;
import io.cyxcloud.events.value.DiskLocation;
import io.cyxcloud.events.value.StorageClass;
import io.cyxcloud.ingest.error.IngestException;
import io.cyxcloud.placement.selection.core.Placement;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class PlacedChunkDirectoryTest {
    private ClusterMap map = new ClusterMap(1, disks(6));
    private int placementCount;
    private int admissionCount;

    @SuppressWarnings("NullAway") // the check needs no metadata
    private final PlacedChunkDirectory directory =
            new PlacedChunkDirectory(
                    () -> map,
                    (chunk, storageClass) -> {
                        placementCount++;
                        return Placement.over(map).choose(chunk, storageClass);
                    },
                    null,
                    () -> admissionCount++,
                    UnaryOperator.identity());

    @Test
    void placesOncePerEpochButAdmitsEveryWrite() {
        IntStream.range(0, 3).forEach(_ -> directory.requireWritable(StorageClass.COMPACT));
        assertThat(placementCount).isOne();
        assertThat(admissionCount).isEqualTo(3);
    }

    @Test
    void aSuccessHoldsOnlyForItsClassAndEpoch() {
        directory.requireWritable(StorageClass.COMPACT);
        assertRefusesTwice(StorageClass.GEO);
        map = new ClusterMap(2, disks(1));
        assertRefusesTwice(StorageClass.COMPACT);
        map = new ClusterMap(3, disks(6));
        directory.requireWritable(StorageClass.COMPACT);
    }

    private void assertRefusesTwice(StorageClass storageClass) {
        for (int i = 0; i < 2; i++) {
            assertThatThrownBy(() -> directory.requireWritable(storageClass))
                    .isInstanceOf(IngestException.class);
        }
    }

    private static List<DiskInfo> disks(int count) {
        return IntStream.range(0, count).mapToObj(PlacedChunkDirectoryTest::disk).toList();
    }

    private static DiskInfo disk(int i) {
        return new DiskInfo(
                new DiskId("n" + i),
                new DiskLocation("dc" + i, "r" + i),
                new DiskEndpoint("localhost", 1000 + i),
                1L << 40,
                DiskHealth.HEALTHY);
    }
}
