package io.cyxcloud.placement.identity;

import io.cyxcloud.events.identity.Entity;
import io.cyxcloud.events.identity.EntityKind;
import io.cyxcloud.events.value.CommandId;
import io.cyxcloud.placement.store.KeyBuilder;
import io.cyxcloud.placement.store.StoreKeys;
import java.nio.ByteBuffer;
import java.util.UUID;
import org.apache.kafka.common.utils.Bytes;

/**
 * Builds the keys of the identity store; {@link StoreKeys} has the conventions. Sizes are in bytes.
 *
 * <pre>
 * 'B'  name                                       totals of 'L', and the position of a snapshot
 * 'E'  kind name                                  policies, groups, roles; kind: U, G, R or P
 * 'L'  subject                                    the event that a snapshot restates
 * 'a'  access-key                                 owner of the access key
 * 'e'  name                                       user
 * 'l'  command(16)                                reply to a recent identity command
 * 'z'  offset(8) command(16)                      index of 'l' by offset; no value
 * </pre>
 */
final class IdentityKeys {
    static final char USERS = 'e';
    static final char ACCESS_KEYS = 'a';
    static final char ENTITIES = 'E';
    static final char DECIDED_AT = 'z';
    private static final int UUID_BYTES = 16;

    private IdentityKeys() {}

    static Bytes snapshot(String name) {
        return new KeyBuilder('B').text(name).key();
    }

    static Bytes subject(String subject) {
        return new KeyBuilder('L').text(subject).key();
    }

    static Bytes user(String name) {
        return new KeyBuilder(USERS).text(name).key();
    }

    /** Returns the key prefix of all entities of a kind. */
    static Bytes entities(EntityKind kind) {
        return new KeyBuilder(ENTITIES).text(letter(kind)).key();
    }

    static Bytes entity(Entity entity) {
        return new KeyBuilder(ENTITIES).text(letter(entity.kind())).text(entity.name()).key();
    }

    static Bytes accessKey(String accessKey) {
        return new KeyBuilder(ACCESS_KEYS).text(accessKey).key();
    }

    static Bytes decided(CommandId command) {
        return new KeyBuilder('l').uuid(command.value()).key();
    }

    static Bytes decidedAt(long offset, CommandId command) {
        return new KeyBuilder(DECIDED_AT).number(offset).uuid(command.value()).key();
    }

    /** Returns the exclusive upper bound of the index keys of decisions before an offset. */
    static Bytes decidedBefore(long offset) {
        return new KeyBuilder(DECIDED_AT).number(offset).key();
    }

    /** Extracts the command id from a key built by {@link #decidedAt}. */
    static CommandId decidedCommand(Bytes row) {
        ByteBuffer key = ByteBuffer.wrap(row.get(), 1 + Long.BYTES, UUID_BYTES);
        return new CommandId(new UUID(key.getLong(), key.getLong()));
    }

    private static String letter(EntityKind kind) {
        return switch (kind) {
            case USER -> "U";
            case GROUP -> "G";
            case ROLE -> "R";
            case POLICY -> "P";
        };
    }
}
