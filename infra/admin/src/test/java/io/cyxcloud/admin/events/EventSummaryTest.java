package io.cyxcloud.admin.events;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.events.log.LogPosition;
import io.cyxcloud.events.object.ObjectEvent;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.events.value.RequestOrigin;
import io.cyxcloud.events.value.VersionId;
import io.cyxcloud.runtime.json.EventJson;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class EventSummaryTest {
    @ParameterizedTest
    @CsvSource({
        "arn:aws:iam::1:root,root",
        "arn:aws:iam::1:user/staff/alice,alice",
        "arn:aws:sts::1:assumed-role/ci/run,ci/run",
        "arn:aws:sts::1:federated-user/2/bob,oidc:bob",
        "system:lifecycle,system:lifecycle"
    })
    void namesTheUserAndKeepsTheRedaction(String principal, String user) {
        PublicEvent event = tagged(new RequestOrigin("photos", principal, "", ""));
        assertThat(event.line())
                .contains(
                        EventJson.render(new EventSummary(user, "ObjectTagged", "photos", "k", ""))
                                .toString())
                .doesNotContain("secret");
        assertThat(new EventFilter(Set.of(), Set.of(Set.of(user)), "", true).selects(event))
                .isTrue();
    }

    @Test
    void housekeepingIsNoActivity() {
        var activity = new EventFilter(Set.of(), Set.of(), "", true);
        assertThat(activity.selects(tagged(RequestOrigin.CLONES))).isFalse();
        assertThat(activity.includesTopic(Topics.CHUNK_EVENTS.baseName())).isFalse();
    }

    private static PublicEvent tagged(RequestOrigin origin) {
        UUID id = new UUID(7, 7);
        var event =
                new ObjectEvent.ObjectTagged(
                        new BucketId(id),
                        "k",
                        new VersionId(id),
                        1,
                        Map.of("a", "secret"),
                        0,
                        origin);
        return PublicEvent.of(Topics.OBJECT_EVENTS, new LogPosition(0, 0), 0, () -> event, false)
                .orElseThrow();
    }
}
