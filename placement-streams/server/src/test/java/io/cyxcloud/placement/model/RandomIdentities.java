package io.cyxcloud.placement.model;

import io.cyxcloud.events.identity.AccessKeyStatus;
import io.cyxcloud.events.identity.EncryptedSecret;
import io.cyxcloud.events.identity.Entity;
import io.cyxcloud.events.identity.EntityKind;
import io.cyxcloud.events.identity.IdentityCommand;
import io.cyxcloud.events.identity.IdentityCommand.CreateAccessKey;
import io.cyxcloud.events.identity.IdentityCommand.CreateEntity;
import io.cyxcloud.events.identity.IdentityCommand.CreateUser;
import io.cyxcloud.events.identity.IdentityCommand.DeleteAccessKey;
import io.cyxcloud.events.identity.IdentityCommand.DeleteEntity;
import io.cyxcloud.events.identity.IdentityCommand.DeleteUser;
import io.cyxcloud.events.identity.IdentityCommand.ReplaceDocument;
import io.cyxcloud.events.identity.IdentityCommand.SetAccessKeyStatus;
import io.cyxcloud.events.identity.IdentityCommand.SetAttachment;
import io.cyxcloud.events.identity.IdentityCommand.SetInlinePolicy;
import io.cyxcloud.events.identity.IdentityCommand.SetMembership;
import io.cyxcloud.events.identity.IdentityCommand.SetUserQuota;
import io.cyxcloud.events.identity.KeyLimits;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.CommandId;
import io.cyxcloud.events.value.Quota;
import io.cyxcloud.events.value.WrappedKey;
import io.cyxcloud.placement.object.core.Given;
import java.util.Random;

/** Generates random identity commands for a few users, keys, groups, roles and policies. */
public final class RandomIdentities {
    private static final int USERS = 12;
    private static final int KEYS = 30;
    private static final int NAMES = 4;

    private final Random random;

    public RandomIdentities(Random random) {
        this.random = random;
    }

    public IdentityCommand command(long number) {
        CommandId id = Given.command(number);
        String user = "user-" + random.nextInt(USERS);
        String key = "CYXKEYAAAAAAAA%02d".formatted(random.nextInt(KEYS));
        long atMs = 1_000 + number;
        if (random.nextBoolean()) {
            return entityCommand(id, user, atMs);
        }
        return switch (random.nextInt(9)) {
            case 0, 1 ->
                    new CreateUser(
                            id, user, "U " + user, "%064x".formatted(number), number % 3 > 0, atMs);
            case 2 -> new DeleteUser(id, user, atMs);
            case 3, 4 ->
                    new CreateAccessKey(
                            id,
                            user,
                            key,
                            new EncryptedSecret(
                                    new WrappedKey(
                                            "kek",
                                            Bytes.copyOf(new byte[60]),
                                            Bytes.copyOf(new byte[8])),
                                    Bytes.copyOf(new byte[56])),
                            AccessKeyStatus.ACTIVE,
                            KeyLimits.NONE,
                            atMs);
            case 5, 6 ->
                    new SetAccessKeyStatus(
                            id,
                            key,
                            random.nextBoolean()
                                    ? AccessKeyStatus.ACTIVE
                                    : AccessKeyStatus.INACTIVE,
                            atMs);
            case 7 -> new SetUserQuota(id, user, new Quota(random.nextInt(3), 0), atMs);
            default -> new DeleteAccessKey(id, key, atMs);
        };
    }

    private IdentityCommand entityCommand(CommandId id, String user, long atMs) {
        EntityKind[] kinds = EntityKind.values();
        EntityKind kind = kinds[random.nextInt(kinds.length)];
        Entity entity = kind == EntityKind.USER ? Entity.user(user) : new Entity(kind, name());
        return switch (random.nextInt(8)) {
            case 0, 1 ->
                    new CreateEntity(
                            id,
                            entity,
                            "%064x".formatted(atMs),
                            "",
                            kind.documentCharsMax() == 0 ? "" : "{}",
                            atMs);
            case 2 -> new DeleteEntity(id, entity, atMs);
            case 3 -> new ReplaceDocument(id, entity, "{ }", atMs, "");
            case 4 ->
                    new SetInlinePolicy(
                            id,
                            entity,
                            name(),
                            random.nextInt(3) == 0 ? null : "x".repeat(1 + random.nextInt(1_500)),
                            atMs);
            case 5, 6 -> new SetAttachment(id, entity, name(), random.nextBoolean(), atMs);
            default -> new SetMembership(id, user, name(), random.nextBoolean(), atMs);
        };
    }

    private String name() {
        return "n" + random.nextInt(NAMES);
    }
}
