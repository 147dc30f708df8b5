package io.cyxcloud.runtime.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cyxcloud.events.codec.RulesInEffect;
import io.cyxcloud.events.value.RulesRange;
import io.cyxcloud.runtime.error.OperatorException;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ClusterRulesTest {
    @Test
    void theTopicListNamesTheVersions() {
        assertThat(ClusterRules.in(Set.of("other", "other.cyx.rules-2"))).isEmpty();
        assertThat(ClusterRules.in(Set.of("cyx.audit", "cyx.rules-x"))).contains(RulesRange.of(1));
        assertThat(ClusterRules.in(Set.of("cyx.rules-10", "cyx.rules-9")))
                .contains(new RulesRange(9, 10));
    }

    @Test
    void aNewerLogIsRefusedEvenDuringItsFinalization() {
        int newest = RulesRange.SUPPORTED.newest();
        RulesRange before = RulesInEffect.cluster();
        assertThatThrownBy(() -> ClusterRules.adopt(new RulesRange(newest, newest + 1)))
                .isInstanceOf(OperatorException.class)
                .hasMessageContaining("newer release");
        assertThat(RulesInEffect.cluster()).isEqualTo(before);
    }
}
