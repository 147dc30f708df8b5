package io.cyxcloud.placement.identity;

import io.cyxcloud.events.codec.AvroCodec;
import io.cyxcloud.events.identity.Entity;
import io.cyxcloud.events.identity.EntityKind;
import io.cyxcloud.events.identity.EntityRow;
import io.cyxcloud.events.identity.IdentityCommand;
import io.cyxcloud.events.identity.IdentityCommand.ChangeLabels;
import io.cyxcloud.events.identity.IdentityCommand.CreateAccessKey;
import io.cyxcloud.events.identity.IdentityCommand.CreateEntity;
import io.cyxcloud.events.identity.IdentityCommand.CreateUser;
import io.cyxcloud.events.identity.IdentityCommand.DeleteAccessKey;
import io.cyxcloud.events.identity.IdentityCommand.DeleteEntity;
import io.cyxcloud.events.identity.IdentityCommand.DeleteUser;
import io.cyxcloud.events.identity.IdentityCommand.EditAccessKey;
import io.cyxcloud.events.identity.IdentityCommand.ReplaceDocument;
import io.cyxcloud.events.identity.IdentityCommand.RewrapSecret;
import io.cyxcloud.events.identity.IdentityCommand.SetAccessKeyStatus;
import io.cyxcloud.events.identity.IdentityCommand.SetAttachment;
import io.cyxcloud.events.identity.IdentityCommand.SetInlinePolicy;
import io.cyxcloud.events.identity.IdentityCommand.SetMembership;
import io.cyxcloud.events.identity.IdentityCommand.SetUserQuota;
import io.cyxcloud.events.identity.IdentityCommand.UpdateRole;
import io.cyxcloud.events.identity.IdentityEvent;
import io.cyxcloud.events.identity.IdentityEvent.AccessKeyCreated;
import io.cyxcloud.events.identity.IdentityEvent.AccessKeyDeleted;
import io.cyxcloud.events.identity.IdentityEvent.AccessKeyStatusChanged;
import io.cyxcloud.events.identity.IdentityEvent.EntityChanged;
import io.cyxcloud.events.identity.IdentityEvent.EntityDeleted;
import io.cyxcloud.events.identity.IdentityEvent.SecretRewrapped;
import io.cyxcloud.events.identity.IdentityEvent.UserCreated;
import io.cyxcloud.events.identity.IdentityEvent.UserDeleted;
import io.cyxcloud.events.identity.IdentityEvent.UserQuotaSet;
import io.cyxcloud.events.identity.IdentityReply;
import io.cyxcloud.events.identity.UserRow;
import io.cyxcloud.events.value.CommandId;
import io.cyxcloud.placement.identity.core.EntityState;
import io.cyxcloud.placement.identity.core.IdentityFold;
import io.cyxcloud.placement.identity.core.IdentityState;
import io.cyxcloud.placement.row.AccessKeyOwnerRow;
import io.cyxcloud.placement.row.DecisionRow;
import io.cyxcloud.placement.store.Rows;
import io.cyxcloud.placement.store.StoreKeys;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.utils.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * Stores users, access key owners, policies, groups, roles and recent decisions in {@link Rows}.
 * Decisions let a retry get its original reply. They expire by offset, which keeps the table small.
 */
public final class IdentityTables {
    /** The number of offsets for which a decision is retained. Senders retry within seconds. */
    public static final int DECIDED_OFFSETS_MAX = 1_000;

    private static final AvroCodec<UserRow> USER = AvroCodec.strict(UserRow.class);
    private static final AvroCodec<EntityRow> ENTITY = AvroCodec.strict(EntityRow.class);
    private static final AvroCodec<AccessKeyOwnerRow> HOLDER =
            AvroCodec.strict(AccessKeyOwnerRow.class);
    private static final AvroCodec<DecisionRow> DECIDED = AvroCodec.strict(DecisionRow.class);

    private static final Bytes USERS = StoreKeys.table(IdentityKeys.USERS);

    private final Rows rows;

    public IdentityTables(Rows rows) {
        this.rows = rows;
    }

    /** Loads the state needed to decide a command about a user or an access key. */
    public IdentityState load(IdentityCommand.ForUser command) {
        IdentityReply previousReply = findReply(command.commandId());
        return switch (command) {
            case CreateUser create ->
                    new IdentityState(
                            previousReply, user(create.name()), false, count(USERS), false, 0);
            case DeleteUser delete ->
                    new IdentityState(
                            previousReply,
                            user(delete.name()),
                            false,
                            0,
                            hasPolicies(Entity.user(delete.name())),
                            0);
            case SetUserQuota set ->
                    new IdentityState(previousReply, user(set.name()), false, 0, false, 0);
            case CreateAccessKey create ->
                    new IdentityState(
                            previousReply,
                            user(create.user()),
                            holder(create.accessKey()) != null,
                            count(StoreKeys.table(IdentityKeys.ACCESS_KEYS)),
                            false,
                            snapshots().keyPolicyChars());
            case EditAccessKey edit ->
                    new IdentityState(
                            previousReply,
                            userOfKey(edit.accessKey()),
                            true,
                            0,
                            false,
                            snapshots().keyPolicyChars(),
                            snapshots().key(edit.accessKey()));
            case SetAccessKeyStatus set ->
                    new IdentityState(previousReply, userOfKey(set.accessKey()), true, 0, false, 0);
            case RewrapSecret rewrap ->
                    new IdentityState(
                            previousReply, userOfKey(rewrap.accessKey()), true, 0, false, 0);
            case DeleteAccessKey delete ->
                    new IdentityState(
                            previousReply, userOfKey(delete.accessKey()), true, 0, false, 0);
        };
    }

    private boolean hasPolicies(Entity user) {
        EntityRow row = entity(user);
        return row != null && !row.hasNoPoliciesOrGroups();
    }

    /** Loads the state needed to decide a command about a policy, group or role. */
    public EntityState load(IdentityCommand.ForEntity command) {
        IdentityReply previousReply = findReply(command.commandId());
        EntityRow row = findEntityOrUser(command.entity());
        return switch (command) {
            case CreateEntity create ->
                    new EntityState(
                            previousReply,
                            row,
                            false,
                            count(IdentityKeys.entities(create.entity().kind())),
                            false);
            case DeleteEntity delete ->
                    new EntityState(previousReply, row, false, 0, isUsed(delete.entity()));
            case ReplaceDocument _, ChangeLabels _, UpdateRole _, SetInlinePolicy _ ->
                    new EntityState(previousReply, row, false, 0, false);
            case SetAttachment set ->
                    stateWithTarget(previousReply, row, Entity.policy(set.policy()));
            case SetMembership set ->
                    stateWithTarget(previousReply, row, Entity.group(set.group()));
        };
    }

    private EntityState stateWithTarget(
            @Nullable IdentityReply previousReply, @Nullable EntityRow row, Entity other) {
        return new EntityState(previousReply, row, entity(other) != null, 0, false);
    }

    /** Returns the entity's row, or a bare row for an existing user without policies or groups. */
    private @Nullable EntityRow findEntityOrUser(Entity entity) {
        EntityRow row = entity(entity);
        UserRow user = row == null && entity.kind() == EntityKind.USER ? user(entity.name()) : null;
        return user == null ? row : EntityRow.of(entity, user.ownerId(), "", "", user.createdMs());
    }

    /** Returns whether a group has members or a managed policy is attached. */
    private boolean isUsed(Entity entity) {
        boolean[] used = {false};
        Bytes table = StoreKeys.table(IdentityKeys.ENTITIES);
        rows.scan(
                table,
                StoreKeys.after(table),
                (_, row) -> {
                    EntityRow other = ENTITY.decode(row);
                    used[0] =
                            switch (entity.kind()) {
                                case GROUP -> other.groups().contains(entity.name());
                                case POLICY -> other.attached().contains(entity.name());
                                case USER, ROLE -> false;
                            };
                    return !used[0];
                });
        return used[0];
    }

    private int count(Bytes table) {
        int[] count = {0};
        rows.scan(
                table,
                StoreKeys.after(table),
                (_, _) -> {
                    count[0]++;
                    return true;
                });
        return count[0];
    }

    /**
     * Returns up to {@code countMax} entities of one kind, sorted by name and starting at {@code
     * from}.
     */
    public List<EntityRow> entities(Entity from, int countMax) {
        return rows.list(
                IdentityKeys.entity(from),
                StoreKeys.after(IdentityKeys.entities(from.kind())),
                countMax,
                (_, row) -> ENTITY.decode(row));
    }

    /** Returns the event that creates a user from its row; none for other rows. */
    public static List<IdentityEvent> baseline(byte[] key, byte[] value) {
        return key[0] == IdentityKeys.subject("").get()[0]
                        && IdentitySnapshots.EVENT.decode(value) instanceof UserCreated user
                ? List.of(user)
                : List.of();
    }

    /** Returns all users, sorted by name. */
    public List<UserRow> users() {
        List<UserRow> users = new ArrayList<>();
        rows.scan(USERS, StoreKeys.after(USERS), (_, row) -> users.add(USER.decode(row)));
        return users;
    }

    /** Returns the reply to a recent command, or null if it is unknown. */
    @Nullable
    public IdentityReply findReply(CommandId command) {
        DecisionRow row = rows.find(DECIDED, IdentityKeys.decided(command));
        return row == null ? null : row.reply();
    }

    IdentitySnapshots snapshots() {
        return new IdentitySnapshots(rows);
    }

    public void store(IdentityEvent event) {
        snapshots().store(event);
        switch (event) {
            case IdentityEvent.IdentitiesRestated _ -> {}
            case IdentityEvent.ForUser userEvent -> store(userEvent);
            case EntityChanged changed ->
                    rows.put(ENTITY, IdentityKeys.entity(changed.row().entity()), changed.row());
            case EntityDeleted deleted -> rows.drop(IdentityKeys.entity(deleted.entity()));
        }
    }

    /** Folds an event into the rows of its user and its access key. */
    private void store(IdentityEvent.ForUser event) {
        String name = IdentityFold.user(event);
        Bytes key = IdentityKeys.user(name);
        IdentityFold.apply(user(name), event)
                .ifPresentOrElse(row -> rows.put(USER, key, row), () -> rows.drop(key));
        switch (event) {
            case AccessKeyCreated created ->
                    rows.put(
                            HOLDER,
                            IdentityKeys.accessKey(created.accessKey()),
                            new AccessKeyOwnerRow(created.user()));
            case AccessKeyDeleted deleted -> rows.drop(IdentityKeys.accessKey(deleted.accessKey()));
            case UserDeleted _ -> rows.drop(IdentityKeys.entity(Entity.user(name))); // its labels
            case UserCreated _, UserQuotaSet _, AccessKeyStatusChanged _, SecretRewrapped _ -> {}
        }
    }

    /**
     * Records a decision and purges expired ones. A retry does not extend the retention of the
     * original decision.
     */
    public void recordDecision(long offset, CommandId command, IdentityReply reply) {
        Bytes key = IdentityKeys.decided(command);
        if (rows.find(DECIDED, key) == null) {
            rows.put(DECIDED, key, new DecisionRow(reply));
            rows.mark(IdentityKeys.decidedAt(offset, command));
        }
        List<Bytes> expired = new ArrayList<>();
        rows.scan(
                StoreKeys.table(IdentityKeys.DECIDED_AT),
                IdentityKeys.decidedBefore(Math.max(0, offset - DECIDED_OFFSETS_MAX)),
                (at, _) -> expired.add(at));
        for (Bytes at : expired) {
            rows.drop(IdentityKeys.decided(IdentityKeys.decidedCommand(at)));
            rows.drop(at);
        }
    }

    private @Nullable EntityRow entity(Entity entity) {
        return rows.find(ENTITY, IdentityKeys.entity(entity));
    }

    private @Nullable UserRow user(String name) {
        return rows.find(USER, IdentityKeys.user(name));
    }

    private @Nullable AccessKeyOwnerRow holder(String accessKey) {
        return rows.find(HOLDER, IdentityKeys.accessKey(accessKey));
    }

    private @Nullable UserRow userOfKey(String accessKey) {
        AccessKeyOwnerRow holder = holder(accessKey);
        return holder == null ? null : user(holder.user());
    }
}
