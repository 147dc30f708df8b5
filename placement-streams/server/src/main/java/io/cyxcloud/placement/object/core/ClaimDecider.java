package io.cyxcloud.placement.object.core;

import io.cyxcloud.events.checksum.ClaimBaseline;
import io.cyxcloud.events.object.ObjectCommand.ForKey;
import io.cyxcloud.events.object.ObjectEvent;
import io.cyxcloud.events.object.ObjectEvent.KeyClaimed;
import io.cyxcloud.events.object.ObjectVersion;
import io.cyxcloud.placement.api.query.ObjectReply;
import io.cyxcloud.placement.api.query.ObjectReply.ObjectRejected;
import io.cyxcloud.placement.api.query.Rejection;
import io.cyxcloud.placement.api.row.ObjectRow;
import io.cyxcloud.placement.runtime.core.Decision;
import java.util.ArrayList;
import java.util.List;

/**
 * Decides how a write relates to a read-through migration. A client's first successful write claims
 * its key, and the migration's writes to a claimed key are rejected.
 */
public final class ClaimDecider {
    /** Who has sent a command, as far as claims are concerned. */
    public enum Writer {
        /** A client of a bucket that reads through. */
        CLIENT,
        /** A migration, or another importer. */
        MIGRATION,
        /** Anyone else; claims do not matter. */
        OTHER
    }

    private ClaimDecider() {}

    /** Amends the decision about a write of a client or a migration. */
    public static Decision<ObjectEvent, ObjectReply> amend(
            Decision<ObjectEvent, ObjectReply> decision,
            ObjectState state,
            ForKey write,
            Writer writer,
            boolean isClaimed) {
        if (writer == Writer.MIGRATION && isClaimed) {
            return ObjectDecider.rejected(
                    Rejection.PRECONDITION_FAILED,
                    "x-cyx-import-after: the key was changed during a read-through migration");
        }
        if (writer != Writer.CLIENT || isClaimed || decision.reply() instanceof ObjectRejected) {
            return decision;
        }
        List<ObjectEvent> events = new ArrayList<>(decision.events());
        events.add(new KeyClaimed(write.bucket(), write.key(), baseline(state), write.origin()));
        return new Decision<>(events, decision.reply());
    }

    private static String baseline(ObjectState state) {
        ObjectRow row = state.row();
        if (row == null) {
            return ClaimBaseline.ABSENT;
        }
        ObjectVersion version = row.version();
        return ClaimBaseline.of(
                version.etag(), version.sizeBytes(), version.modifiedMs(), version.attributes());
    }
}
