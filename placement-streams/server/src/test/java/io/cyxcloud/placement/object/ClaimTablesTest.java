package io.cyxcloud.placement.object;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.events.object.ObjectCommand;
import io.cyxcloud.events.object.ObjectCommand.AnnounceWrite;
import io.cyxcloud.events.object.ObjectCommand.ReleaseClaims;
import io.cyxcloud.events.object.ObjectCommand.TagObject;
import io.cyxcloud.events.object.ObjectEvent.KeyClaimed;
import io.cyxcloud.events.value.RequestOrigin;
import io.cyxcloud.placement.api.query.ObjectReply.ObjectAccepted;
import io.cyxcloud.placement.model.MapStore;
import io.cyxcloud.placement.object.core.ClaimDecider.Writer;
import io.cyxcloud.placement.object.core.Given;
import io.cyxcloud.placement.store.Rows;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ClaimTablesTest {
    private static final long NOW_MS = 1_000;
    private static final TagObject WRITE =
            new TagObject(
                    Given.command(1), Given.BUCKET, "k", null, Map.of(), 0, RequestOrigin.UNKNOWN);

    private final MapStore store = new MapStore();
    private final ClaimTables claims = new ObjectTables(new Rows(store)).claims();

    @Test
    void anUnusedAnnouncementOutlivesATrimAndThenExpires() {
        announce(1);
        claims.history().expire(NOW_MS + 60_000, 10);
        assertThat(claims.writerOf(WRITE)).isEqualTo(Writer.CLIENT);

        assertNothingRemains();
    }

    @Test
    void aWriteThatClaimsNothingLeavesNothing() {
        announce(1);
        store(WRITE);

        assertNothingRemains();
    }

    @Test
    void onlyTheReleaseOfItsOwnEpochRemovesAClaimAndLeavesNothing() {
        announce(2);
        release(1);
        assertThat(claims.writerOf(WRITE)).isEqualTo(Writer.CLIENT);
        claims.add(new KeyClaimed(Given.BUCKET, "k", "", RequestOrigin.UNKNOWN));
        store(WRITE);
        release(1);
        assertThat(claims.isClaimed(WRITE)).isTrue();

        release(2);

        assertNothingRemains();
    }

    @Test
    void aWriteThatFollowsTheReleaseClaimsNothing() {
        announce(2);
        release(2);

        assertThat(claims.writerOf(WRITE)).isEqualTo(Writer.OTHER);
    }

    /** The cutoff of the history is the only row that may stay. */
    private void assertNothingRemains() {
        claims.history().expire(NOW_MS + 2 * 3_600_000, 10);
        assertThat(store.dump()).allMatch(row -> row.startsWith("y"));
    }

    private void announce(long epoch) {
        store(
                new AnnounceWrite(
                        Given.command(2),
                        Given.BUCKET,
                        "k",
                        WRITE.commandId(),
                        true,
                        epoch,
                        RequestOrigin.UNKNOWN));
    }

    private void release(long epoch) {
        store(new ReleaseClaims(Given.command(3), Given.BUCKET, epoch));
    }

    private void store(ObjectCommand command) {
        claims.store(
                command,
                claims.writerOf(command),
                new ObjectAccepted(),
                new CommandTimestamp(NOW_MS, 0));
    }
}
