package io.cyxcloud.events.topic;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.api.Test;

/** A process has one prefix, so tests that use one start processes; see {@code TopicPrefixIT}. */
class TopicPrefixTest {
    @Test
    void rejectsPrefixesThatCouldMatchAnotherClustersNames() {
        List.of("", "prod.", "team_a-", "cyxcloud.eu-1.").forEach(TopicPrefix::validate);
        for (String prefix :
                List.of(
                        "prod",
                        "_a.",
                        "a b.",
                        "cyx-prod.",
                        "a.cyx.",
                        "cyx_",
                        "a".repeat(100) + ".")) {
            assertThatThrownBy(() -> TopicPrefix.validate(prefix))
                    .as(prefix)
                    .isInstanceOf(IllegalArgumentException.class);
        }
    }

    @Test
    void theFirstNameFixesThePrefix() {
        assertThat(Topics.PLACEMENTS.name()).isEqualTo("cyx.placements");

        assertThatThrownBy(() -> TopicPrefix.install("prod."))
                .isInstanceOf(IllegalStateException.class);
        assertThat(TopicPrefix.owns("cyx-repair")).isTrue();
        assertThat(TopicPrefix.owns("prod.cyx.placements")).isFalse();
    }
}
