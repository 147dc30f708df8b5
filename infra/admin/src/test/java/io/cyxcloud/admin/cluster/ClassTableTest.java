package io.cyxcloud.admin.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.events.value.ClusterMap;
import io.cyxcloud.events.value.DiskEndpoint;
import io.cyxcloud.events.value.DiskHealth;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.events.value.DiskInfo;
import io.cyxcloud.events.value.DiskLocation;
import io.cyxcloud.events.value.StorageClass;
import io.cyxcloud.runtime.json.EventJson;
import java.util.Comparator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ClassTableTest {
    /** Returns a map with the disks spread over the datacenters, one disk per rack. */
    private static ClusterMap map(int disks, int datacenters) {
        return new ClusterMap(
                1,
                IntStream.range(0, disks)
                        .mapToObj(n ->
                                new DiskInfo(
                                        new DiskId("n" + n),
                                        new DiskLocation("dc" + n % datacenters, "r" + n),
                                        new DiskEndpoint("h", 1 + n),
                                        100,
                                        DiskHealth.HEALTHY))
                        .sorted(Comparator.comparing(DiskInfo::id))
                        .toList());
    }

    @Test
    void showsWorstCaseFaultTolerancePerClass() {
        assertThat(ClassTable.table(map(18, 6), StorageClass.ALL).lines())
                .containsExactly(
                        "class     scheme       any disks  any machines  any racks  any datacenters  most in a"
                                + " datacenter",
                        "STANDARD  RS(10,4)     4          4             4          1                3 of 14",
                        "GEO       RS(8,4)      4          4             4          1                3 of 12",
                        "COMPACT   RS(4,2)      2          2             2          1                2 of 6",
                        "LOCAL     LRC(12,2,2)  3          3             3          1                3 of 16");
    }

    @Test
    void showsRequirementsOfClassThatDoesNotFit() {
        assertThat(ClassTable.table(map(14, 4), StorageClass.ALL).lines())
                .contains(
                        "LOCAL     LRC(12,2,2)  refused: LOCAL needs 16 disks: the 14 members can"
                                + " hold only 14 shards of a chunk");
    }

    @Test
    void printsSameDataAsJson() {
        assertThat(EventJson.lines(ClassTable.ClassRow.of(map(18, 6), StorageClass.ALL)).lines())
                .first()
                .asString()
                .startsWith(
                        "{\"name\":\"STANDARD\",\"scheme\":\"RS(10,4)\",\"survives\":{\"disks\":4,");
    }
}
