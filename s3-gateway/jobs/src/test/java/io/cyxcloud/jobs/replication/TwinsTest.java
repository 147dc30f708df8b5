package io.cyxcloud.jobs.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.events.value.ReplicationState;
import io.cyxcloud.events.value.ReplicationStatus;
import io.cyxcloud.events.value.VersionId;
import io.cyxcloud.jobs.copy.core.ListedKeyVersion;
import io.cyxcloud.placement.api.query.ListedVersion;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TwinsTest {
    private static final ListedVersion FIRST = version(1, 5_000);
    private static final ListedVersion SECOND = version(2, 5_000);

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void equalVersionsOfOneSecondHaveOneTwinEach(boolean keepsIds) {
        List<ListedKeyVersion> atTarget = List.of(listed("a"), listed("b"));
        assertThat(Twins.isPossible(FIRST, null, keepsIds)).isTrue();
        assertThat(Twins.find(FIRST, null, atTarget, keepsIds)).isEqualTo("a");
        assertThat(Twins.isPossible(SECOND, received(FIRST, "a"), keepsIds)).isTrue();
        assertThat(Twins.find(SECOND, received(FIRST, "a"), atTarget, keepsIds)).isEqualTo("b");
        assertThat(Twins.find(SECOND, received(FIRST, "b"), atTarget, keepsIds)).isNull();
        assertThat(Twins.find(version(3, 6_000), null, atTarget, keepsIds)).isNull();
        assertThat(Twins.isPossible(FIRST, received(SECOND, "b"), keepsIds)).isFalse();
    }

    @Test
    void millisecondsMustAgreeIfBothSidesHaveThem() {
        var exact = List.of(new ListedKeyVersion("k", "a", false, false, "e", 1, 5_200));
        assertThat(Twins.find(version(1, 5_200), null, exact, false)).isEqualTo("a");
        assertThat(Twins.find(version(1, 5_201), null, exact, false)).isNull();
        assertThat(Twins.find(FIRST, null, exact, false)).isEqualTo("a");
        assertThat(Twins.find(version(1, 5_201), null, List.of(listed("a")), false)).isEqualTo("a");
    }

    @Test
    void atCyxCloudOnlyOriginalsWithoutAReplicaHaveTwins() {
        String id = FIRST.name().text();
        assertThat(Twins.isPossible(version(1, 5_001), null, true)).isTrue();
        ListedVersion marker = version(2, 5_000, true);
        assertThat(Twins.isPossible(marker, received(FIRST, "a"), true)).isTrue();
        assertThat(Twins.isPossible(marker, received(FIRST, id), true)).isFalse();
        assertThat(Twins.find(FIRST, null, List.of(listed("a"), listed(id)), true)).isNull();
        ListedVersion replica =
                FIRST.withReplication(ReplicationState.of(ReplicationStatus.REPLICA, FIRST.name()));
        assertThat(Twins.isPossible(replica, null, true)).isFalse();
    }

    @Test
    void aTwinCanFollowTheReplicaOfAVersionThatTheTargetHadLost() {
        String id = FIRST.name().text();
        ListedVersion sent = received(FIRST, id);
        assertThat(Twins.isPossible(SECOND, sent, true)).isTrue();
        assertThat(Twins.isStale(SECOND, sent, List.of())).isFalse();
        assertThat(Twins.isStale(SECOND, sent, List.of(listed("b")))).isTrue();
        assertThat(Twins.find(SECOND, sent, List.of(listed(id), listed("b")), true)).isEqualTo("b");
        assertThat(Twins.find(SECOND, sent, List.of(listed(id)), true)).isNull();
    }

    private static ListedVersion version(long sequence, long modifiedMs) {
        return version(sequence, modifiedMs, false);
    }

    private static ListedVersion version(long sequence, long modifiedMs, boolean isMarker) {
        var id = new VersionId(new UUID(1, sequence));
        return new ListedVersion(
                "k",
                id,
                sequence,
                false,
                false,
                isMarker,
                1,
                "e",
                modifiedMs,
                "",
                null,
                null,
                false,
                null);
    }

    private static ListedVersion received(ListedVersion version, String id) {
        return version.withReplication(
                ReplicationState.of(ReplicationStatus.COMPLETED, null).withCopy("target", id));
    }

    private static ListedKeyVersion listed(String id) {
        return new ListedKeyVersion("k", id, false, false, "e", 1, 5_000);
    }
}
