package io.cyxcloud.placement.identity;

import io.cyxcloud.events.identity.Entity;
import io.cyxcloud.events.identity.EntityRow;
import io.cyxcloud.events.identity.IdentityReply;
import io.cyxcloud.events.identity.UserRow;
import io.cyxcloud.events.value.CommandId;
import io.cyxcloud.placement.api.query.MetadataTable;
import io.cyxcloud.placement.runtime.OpenPartition;
import io.cyxcloud.placement.runtime.PartitionDigester;
import io.cyxcloud.placement.runtime.PartitionView;
import io.cyxcloud.placement.store.Rows;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Read access to the identity partition. Thread-safe. Reads throw {@link
 * io.cyxcloud.placement.runtime.NotServedException} once the partition is closed.
 */
public final class IdentityView implements PartitionView {
    private final OpenPartition<IdentityReply> open;
    private final IdentityTables tables;
    private final PartitionDigester digests;

    public IdentityView(OpenPartition<IdentityReply> open, Rows rows) {
        this.open = open;
        this.tables = new IdentityTables(rows);
        this.digests = new PartitionDigester(MetadataTable.IDENTITY, open, rows);
    }

    @Override
    public OpenPartition<IdentityReply> open() {
        return open;
    }

    @Override
    public PartitionDigester digests() {
        return digests;
    }

    /** Returns all users, sorted by name. */
    public List<UserRow> users() {
        return open.read(tables::users);
    }

    /**
     * Returns entities of one kind, sorted by name.
     *
     * @param from the first entity to return; it need not exist
     */
    public List<EntityRow> entities(Entity from, int countMax) {
        return open.read(() -> tables.entities(from, countMax));
    }

    /** Returns the reply to a recent command, or null if it is unknown. */
    public @Nullable IdentityReply findReply(CommandId command) {
        return open.read(() -> tables.findReply(command));
    }
}
