package io.cyxcloud.admin.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.admin.api.Documents;
import io.cyxcloud.admin.cluster.UpgradeApi.ClusterVersions;
import io.cyxcloud.admin.cluster.UpgradeApi.MemberVersion;
import io.cyxcloud.admin.status.Announcements;
import io.cyxcloud.events.codec.Announcement;
import io.cyxcloud.events.value.RulesRange;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;

class UpgradeApiTest {
    private static final Announcement OLD = Announcement.parse("1 1 1 1 0.1.0").orElseThrow();
    private static final Announcement NEW = Announcement.parse("1 2 1 1 0.2.0").orElseThrow();

    @Test
    void oldAndSilentMembersPreventAFinalization() throws IOException {
        var members =
                List.of(
                        new MemberVersion("m1", NEW),
                        new MemberVersion("m2", OLD),
                        new MemberVersion("m3", null));
        var versions = new ClusterVersions(RulesRange.of(1), members);
        assertThat(versions.obstacles())
                .containsExactly(
                        "m2 lacks rules version 2: upgrade it",
                        "m3 does not respond: start it, or remove it");
        assertThat(new ClusterVersions(RulesRange.of(1), members.subList(0, 1)).obstacles())
                .isEmpty();
        byte[] json = Documents.toJson(versions).toString().getBytes(StandardCharsets.UTF_8);
        assertThat(Documents.fromResponse(ClusterVersions.class, json)).isEqualTo(versions);
    }

    @Test
    void statusNamesTheNextStep() {
        assertThat(Announcements.notice(List.of(OLD))).isEmpty();
        assertThat(Announcements.notice(List.of(OLD, NEW))).contains("only some members");
        assertThat(noticeOf(NEW.text())).contains("2 awaits finalization");
        assertThat(noticeOf("1 2 1 2 0.2.0")).as("interrupted").contains("awaits finalization");
        assertThat(noticeOf("1 2 2 2 0.2.0")).isEmpty();
        assertThat(noticeOf("2 1 x 2 malformed")).isEmpty();
    }

    private static String noticeOf(String text) {
        return Announcements.notice(Announcement.parse(text).stream().toList());
    }
}
