package io.cyxcloud.admin.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.events.value.ClusterMap;
import io.cyxcloud.events.value.NodeEndpoint;
import io.cyxcloud.events.value.NodeHealth;
import io.cyxcloud.events.value.NodeId;
import io.cyxcloud.events.value.NodeInfo;
import io.cyxcloud.events.value.NodeLocation;
import io.cyxcloud.events.value.StorageClass;
import io.cyxcloud.runtime.json.EventJson;
import java.util.Comparator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ClassTableTest {
    /** Returns a map with the nodes spread over the datacenters, one node per rack. */
    private static ClusterMap map(int nodes, int datacenters) {
        return new ClusterMap(
                1,
                IntStream.range(0, nodes)
                        .mapToObj(n ->
                                new NodeInfo(
                                        new NodeId("n" + n),
                                        new NodeLocation("dc" + n % datacenters, "r" + n),
                                        new NodeEndpoint("h", 1 + n),
                                        100,
                                        NodeHealth.HEALTHY))
                        .sorted(Comparator.comparing(NodeInfo::id))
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
