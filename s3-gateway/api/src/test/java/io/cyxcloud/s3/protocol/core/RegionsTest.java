package io.cyxcloud.s3.protocol.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cyxcloud.events.value.StorageClass;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class RegionsTest {
    private static final Regions REGIONS =
            new Regions("us-east-1", Map.of("eu-west-1", List.of("dc2", "dc1")));

    @Test
    void aBucketIsBoundToTheDatacentersOfItsRegion() {
        assertThat(REGIONS.bind(StorageClass.COMPACT, "eu-west-1").label())
                .isEqualTo("COMPACT@dc1+dc2");
    }

    @Test
    void theEndpointsRegionHasAllDatacentersUnlessSomeAreNamed() {
        for (String constraint : List.of("", "us-east-1")) {
            assertThat(REGIONS.bind(StorageClass.GEO, constraint)).isEqualTo(StorageClass.GEO);
        }
        Regions named = new Regions("here", Map.of("here", List.of("dc1")));
        assertThat(named.bind(StorageClass.GEO, "").datacenters()).containsExactly("dc1");
    }

    @Test
    void rejectsWritesToUnconfiguredRegion() {
        assertThatThrownBy(() -> REGIONS.bind(StorageClass.GEO, "eu-north-1"))
                .isInstanceOf(S3Exception.class)
                .hasMessageContaining("cluster.regions");
    }

    @Test
    void anUnknownConstraintIsAcceptedOnlyIfItSelectsNothing() {
        assertThat(Regions.of("here").constraint("eu-west-3", "eu-west-3")).isEmpty();
        assertThat(REGIONS.constraint("auto", null)).isEmpty();
        assertThat(REGIONS.constraint("aws-global", "us-east-1")).isEmpty();
        assertThat(REGIONS.constraint("eu-west-1", "")).isEqualTo("eu-west-1");
        assertThatThrownBy(() -> REGIONS.constraint("eu-west-3", "eu-west-3"))
                .isInstanceOf(S3Exception.class);
        Regions strict = new Regions("here", Map.of(), true);
        assertThatThrownBy(() -> strict.constraint("auto", "here")).isInstanceOf(S3Exception.class);
    }
}
