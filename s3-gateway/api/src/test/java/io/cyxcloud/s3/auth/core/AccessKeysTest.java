package io.cyxcloud.s3.auth.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cyxcloud.events.identity.AccessKeyStatus;
import io.cyxcloud.events.identity.EncryptedSecret;
import io.cyxcloud.events.identity.Entity;
import io.cyxcloud.events.identity.EntityRow;
import io.cyxcloud.events.identity.IdentityEvent;
import io.cyxcloud.events.identity.IdentityEvent.AccessKeyCreated;
import io.cyxcloud.events.identity.IdentityEvent.AccessKeyDeleted;
import io.cyxcloud.events.identity.IdentityEvent.AccessKeyStatusChanged;
import io.cyxcloud.events.identity.IdentityEvent.SecretRewrapped;
import io.cyxcloud.events.identity.IdentityEvent.UserCreated;
import io.cyxcloud.events.identity.IdentityEvent.UserDeleted;
import io.cyxcloud.events.identity.KeyLimits;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.CommandId;
import io.cyxcloud.events.value.WrappedKey;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class AccessKeysTest {
    private static final CommandId COMMAND = new CommandId(new UUID(0, 1));
    private static final EncryptedSecret SECRET =
            new EncryptedSecret(
                    new WrappedKey("kek", Bytes.copyOf(new byte[60]), Bytes.copyOf(new byte[8])),
                    Bytes.EMPTY);

    private final AccessKeys keys = new AccessKeys();

    @BeforeEach
    void aliceHasAKey() {
        keys.apply(new UserCreated(COMMAND, "alice", "Alice A.", "owner-1", true, 1));
        keys.apply(created("alice", "owner-1"));
    }

    private void set(String accessKey, AccessKeyStatus status) {
        keys.apply(new AccessKeyStatusChanged(COMMAND, "alice", accessKey, status, 3));
    }

    @Test
    void findsOnlyActiveKeys() {
        assertThat(keys.active("KEY1"))
                .contains(
                        new AccessKeys.StoredKey(
                                "KEY1",
                                SECRET,
                                "owner-1",
                                "alice",
                                AccessKeyStatus.ACTIVE,
                                KeyLimits.NONE));
        set("KEY1", AccessKeyStatus.INACTIVE);
        assertThat(keys.active("KEY1")).isEmpty();
        set("KEY1", AccessKeyStatus.ACTIVE);
        assertThat(keys.active("KEY1")).isPresent();
        keys.apply(new AccessKeyDeleted(COMMAND, "alice", "KEY1", 4));
        assertThat(keys.active("KEY1")).isEmpty();
        assertThat(keys.active("KEY2")).isEmpty();
    }

    @Test
    void rewrapsOnlyTheSecretWithTheSameDataKey() {
        var same = new WrappedKey("new", Bytes.ofHex("01"), SECRET.key().noncePrefix());
        var other = new WrappedKey("new", Bytes.ofHex("02"), Bytes.ofHex("0102030405060708"));
        keys.apply(new SecretRewrapped(COMMAND, "alice", "KEY1", same));
        keys.apply(new SecretRewrapped(COMMAND, "alice", "KEY1", other));
        assertThat(keys.all()).extracting(key -> key.secret().key()).containsExactly(same);
    }

    @Test
    void policiesDateFromTheLastChangeOfTheUserItsGroupsOrTheirPolicies() {
        Credential alice = Credential.user("KEY1", "secret", "owner-1", "alice", "Alice A.");
        assertThat(keys.policiesSinceMs(alice)).isEqualTo(1);
        EntityRow policy = EntityRow.of(Entity.policy("p"), "1", "", "{}", 0);
        EntityRow group =
                EntityRow.of(Entity.group("g"), "2", "", "", 0).withAttached(List.of("p"));
        EntityRow user =
                EntityRow.of(Entity.user("alice"), "3", "", "", 0).withGroups(List.of("g"));
        long atMs = 10;
        for (EntityRow row : List.of(user, group, policy)) {
            keys.apply(new IdentityEvent.EntityChanged(COMMAND, row, ++atMs));
            assertThat(keys.policiesSinceMs(alice)).isEqualTo(atMs);
        }
        keys.apply(new UserCreated(COMMAND, "bob", "Bob", "owner-2", true, 20));
        assertThat(keys.policiesSinceMs(alice)).isEqualTo(atMs);
        // Losing the last policy may lift a Deny.
        keys.apply(new IdentityEvent.EntityDeleted(COMMAND, user.entity(), 30));
        assertThat(keys.policiesSinceMs(alice)).isEqualTo(30);
        Credential assumed = alice.temporary("T", "secret", new Session("role", "s", "", 40));
        assertThat(keys.policiesSinceMs(assumed)).isEqualTo(40);
    }

    @Test
    void tracksDisplayNamesByOwnerId() {
        assertThat(keys.displayName("owner-1")).isEqualTo("Alice A.");
        keys.apply(new AccessKeyDeleted(COMMAND, "alice", "KEY1", 4));
        keys.apply(new UserDeleted(COMMAND, "alice", "owner-1", 5));
        assertThat(keys.displayName("owner-1")).isNull();
    }

    @Test
    void throwsOnInconsistentEvents() {
        assertThatThrownBy(() -> set("KEY2", AccessKeyStatus.ACTIVE))
                .isInstanceOf(IllegalStateException.class);
        assertThatThrownBy(() -> keys.apply(new AccessKeyDeleted(COMMAND, "alice", "KEY2", 4)))
                .isInstanceOf(IllegalStateException.class);
        assertThatThrownBy(() -> keys.apply(created("bob", "owner-2")))
                .isInstanceOf(IllegalStateException.class);
    }

    private static AccessKeyCreated created(String user, String ownerId) {
        return new AccessKeyCreated(
                COMMAND, user, ownerId, "KEY1", SECRET, AccessKeyStatus.ACTIVE, KeyLimits.NONE, 2);
    }
}
