package io.cyxcloud.placement.identity.core;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cyxcloud.events.identity.AccessKeyRow;
import io.cyxcloud.events.identity.AccessKeyStatus;
import io.cyxcloud.events.identity.EncryptedSecret;
import io.cyxcloud.events.identity.IdentityCommand;
import io.cyxcloud.events.identity.IdentityCommand.CreateAccessKey;
import io.cyxcloud.events.identity.IdentityCommand.CreateUser;
import io.cyxcloud.events.identity.IdentityCommand.DeleteAccessKey;
import io.cyxcloud.events.identity.IdentityCommand.DeleteUser;
import io.cyxcloud.events.identity.IdentityCommand.EditAccessKey;
import io.cyxcloud.events.identity.IdentityCommand.SetAccessKeyStatus;
import io.cyxcloud.events.identity.IdentityCommand.SetUserQuota;
import io.cyxcloud.events.identity.IdentityEvent;
import io.cyxcloud.events.identity.IdentityEvent.AccessKeyCreated;
import io.cyxcloud.events.identity.IdentityEvent.AccessKeyDeleted;
import io.cyxcloud.events.identity.IdentityEvent.AccessKeyStatusChanged;
import io.cyxcloud.events.identity.IdentityEvent.UserCreated;
import io.cyxcloud.events.identity.IdentityEvent.UserQuotaSet;
import io.cyxcloud.events.identity.IdentityLimits;
import io.cyxcloud.events.identity.IdentityRejection;
import io.cyxcloud.events.identity.IdentityReply;
import io.cyxcloud.events.identity.IdentityReply.IdentityDone;
import io.cyxcloud.events.identity.IdentityReply.IdentityRejected;
import io.cyxcloud.events.identity.KeyLimits;
import io.cyxcloud.events.identity.KeyNotes;
import io.cyxcloud.events.identity.UserRow;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.Quota;
import io.cyxcloud.events.value.WrappedKey;
import io.cyxcloud.placement.object.core.Given;
import io.cyxcloud.placement.runtime.core.Decision;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class IdentityDeciderTest {
    private static final String OWNER = "0123456789abcdef".repeat(4);
    private static final String KEY = "CYXKEYAAAAAAAAAAAAA1";
    private static final EncryptedSecret SECRET =
            new EncryptedSecret(
                    new WrappedKey("kek", Bytes.copyOf(new byte[60]), Bytes.copyOf(new byte[8])),
                    Bytes.ofHex("c0ffee"));

    private final List<IdentityEvent> events = new ArrayList<>();
    private @Nullable UserRow user;
    private @Nullable IdentityReply previousReply;
    private boolean accessKeyTaken;
    private int count;
    private boolean hasPolicies;
    private long keyPolicyChars;

    private IdentityReply when(IdentityCommand.ForUser command) {
        Decision<IdentityEvent, IdentityReply> decision =
                IdentityDecider.decide(
                        new IdentityState(
                                previousReply,
                                user,
                                accessKeyTaken,
                                count,
                                hasPolicies,
                                keyPolicyChars),
                        command);
        for (IdentityEvent event : decision.events()) {
            user = IdentityFold.apply(user, (IdentityEvent.ForUser) event).orElse(null);
            events.add(event);
        }
        return decision.reply();
    }

    private static CreateUser create(String name) {
        return new CreateUser(Given.command(1), name, "Alice A.", OWNER, true, 100);
    }

    private static CreateAccessKey createKey(String accessKey) {
        return new CreateAccessKey(
                Given.command(2),
                "alice",
                accessKey,
                SECRET,
                AccessKeyStatus.ACTIVE,
                KeyLimits.NONE,
                200);
    }

    private static SetAccessKeyStatus set(AccessKeyStatus status) {
        return new SetAccessKeyStatus(Given.command(3), KEY, status, 300);
    }

    private static void assertRejected(IdentityReply reply, IdentityRejection reason) {
        assertThat(reply)
                .isInstanceOfSatisfying(
                        IdentityRejected.class, r -> assertThat(r.reason()).isEqualTo(reason));
    }

    @Test
    void anEditKeepsTheOtherPartsOfAKeyOrChangesNothing() {
        var _ = when(create("alice"));
        var _ =
                when(
                        new CreateAccessKey(
                                Given.command(2),
                                "alice",
                                KEY,
                                SECRET,
                                AccessKeyStatus.INACTIVE,
                                new KeyLimits("old", 900, new KeyNotes("n", "d", "source")),
                                200));
        var state =
                new IdentityState(
                        null, user, true, 0, false, 3, (AccessKeyCreated) events.getLast());
        var id = Given.command(3);
        Function<@Nullable String, EditAccessKey> edit =
                policy -> new EditAccessKey(id, KEY, null, policy, null, 300, null);

        assertThat(IdentityDecider.decide(state, edit.apply("new")).events())
                .containsExactly(
                        new AccessKeyDeleted(id, "alice", KEY, 300),
                        new AccessKeyCreated(
                                id,
                                "alice",
                                OWNER,
                                KEY,
                                SECRET,
                                AccessKeyStatus.INACTIVE,
                                new KeyLimits("new", 900, new KeyNotes("n", "d", "")),
                                200));
        assertThat(IdentityDecider.decide(state, edit.apply(null)).events()).isEmpty();
        var tooLong = IdentityDecider.decide(state, edit.apply("x".repeat(50_000)));
        assertThat(tooLong.events()).isEmpty();
        assertRejected(tooLong.reply(), IdentityRejection.INVALID_INPUT);
        assertRejected(when(edit.apply("new")), IdentityRejection.NO_SUCH_ENTITY);
    }

    @Test
    void createsUserWithOwnerId() {
        UserRow alice = new UserRow("alice", "Alice A.", OWNER, true, 100, List.of());
        assertThat(when(create("alice"))).isEqualTo(new IdentityDone(alice));
        assertThat(events)
                .containsExactly(
                        new UserCreated(Given.command(1), "alice", "Alice A.", OWNER, true, 100));
        assertRejected(when(create("alice")), IdentityRejection.ENTITY_ALREADY_EXISTS);
    }

    @Test
    void settingQuotaIsIdempotentAndSurvivesKeyCreation() {
        Quota quota = new Quota(1_000, 5);
        assertRejected(
                when(new SetUserQuota(Given.command(2), "alice", quota, 1)),
                IdentityRejection.NO_SUCH_ENTITY);
        var _ = when(create("alice"));
        for (int i = 0; i < 2; i++) {
            var _ = when(new SetUserQuota(Given.command(3 + i), "alice", quota, 200));
        }
        assertThat(events)
                .hasSize(2)
                .last()
                .isEqualTo(new UserQuotaSet(Given.command(3), "alice", OWNER, quota, 200));
        var _ = when(createKey(KEY));
        assertThat(requireNonNull(user).quota()).isEqualTo(quota);
    }

    @Test
    void retryGetsOriginalReply() {
        previousReply = when(create("alice"));
        user = null; // The user was deleted in between. The retry must not recreate the user.
        assertThat(when(create("alice"))).isEqualTo(previousReply);
        assertThat(events).hasSize(1);
    }

    @Test
    void rejectsMalformedNamesAndOwnerIds() {
        for (String name : List.of("", "a b", "a/b", "\u00e4", "x".repeat(65))) {
            assertRejected(when(create(name)), IdentityRejection.INVALID_INPUT);
        }
        assertRejected(
                when(new CreateUser(Given.command(1), "a", " ", OWNER, true, 1)),
                IdentityRejection.INVALID_INPUT);
        assertRejected(
                when(new CreateUser(Given.command(1), "a", "A", "cyxcloud-root", true, 1)),
                IdentityRejection.INVALID_INPUT);
        assertThat(events).isEmpty();
    }

    @Test
    void limitsUserCount() {
        count = IdentityLimits.USERS_MAX;
        assertRejected(when(create("alice")), IdentityRejection.LIMIT_EXCEEDED);
        count--;
        assertThat(when(create("alice"))).isInstanceOf(IdentityDone.class);
    }

    @Test
    void rejectsAQuotaForAMember() {
        var _ = when(new CreateUser(Given.command(1), "bob", "Bob", OWNER, false, 1));
        assertThat(when(new SetUserQuota(Given.command(2), "bob", new Quota(1, 0, 0), 2)))
                .isInstanceOfSatisfying(
                        IdentityRejected.class,
                        rejected -> assertThat(rejected.detail()).contains("is not a tenant"));
    }

    @Test
    void createsActiveKeyWithSecretOnlyInEvent() {
        var _ = when(create("alice"));
        UserRow alice =
                new UserRow(
                        "alice",
                        "Alice A.",
                        OWNER,
                        true,
                        100,
                        List.of(new AccessKeyRow(KEY, AccessKeyStatus.ACTIVE, 200, 0, false)));
        assertThat(when(createKey(KEY))).isEqualTo(new IdentityDone(alice));
        assertThat(events.getLast())
                .isEqualTo(
                        new AccessKeyCreated(
                                Given.command(2),
                                "alice",
                                OWNER,
                                KEY,
                                SECRET,
                                AccessKeyStatus.ACTIVE,
                                KeyLimits.NONE,
                                200));
        assertThat(alice.toString()).doesNotContain("c0ffee");
    }

    @Test
    void rejectsKeyThatIsMalformedTakenOrWithoutUser() {
        assertRejected(when(createKey(KEY)), IdentityRejection.NO_SUCH_ENTITY);
        var _ = when(create("alice"));
        for (String key :
                List.of("", "ab", "a/b", "a:b", "a,b", "a=b", "a b", "-ab", "A".repeat(129))) {
            assertRejected(when(createKey(key)), IdentityRejection.INVALID_INPUT);
        }
        accessKeyTaken = true;
        assertRejected(when(createKey(KEY)), IdentityRejection.ENTITY_ALREADY_EXISTS);
    }

    @Test
    void aKeyKeepsItsLimitsWhenItsStatusChanges() {
        var _ = when(create("alice"));
        String tooLong = "x".repeat(IdentityLimits.KEY_POLICY_CHARS_MAX + 1);
        assertRejected(when(createInactive(tooLong)), IdentityRejection.INVALID_INPUT);
        AccessKeyRow key = new AccessKeyRow(KEY, AccessKeyStatus.INACTIVE, 200, 900, true);
        assertThat(((IdentityDone) when(createInactive("{}"))).user().keys()).containsExactly(key);
        assertThat(((IdentityDone) when(set(AccessKeyStatus.ACTIVE))).user().keys())
                .containsExactly(new AccessKeyRow(KEY, AccessKeyStatus.ACTIVE, 200, 900, true));
        keyPolicyChars = IdentityLimits.KEY_POLICIES_CHARS_MAX - 1;
        assertRejected(when(createInactive("{}")), IdentityRejection.LIMIT_EXCEEDED);
    }

    private static CreateAccessKey createInactive(String policy) {
        return new CreateAccessKey(
                Given.command(2),
                "alice",
                KEY,
                SECRET,
                AccessKeyStatus.INACTIVE,
                new KeyLimits(policy, 900),
                200);
    }

    @Test
    void limitsTheKeysOfTheCluster() {
        var _ = when(create("alice"));
        count = IdentityLimits.KEYS_MAX;
        assertRejected(when(createKey(KEY)), IdentityRejection.LIMIT_EXCEEDED);
    }

    @Test
    void limitsTheKeysOfAUserRegardlessOfStatus() {
        var _ = when(create("alice"));
        var _ = when(createKey(KEY));
        var _ = when(set(AccessKeyStatus.INACTIVE));
        for (int i = 1; i < IdentityLimits.KEYS_PER_USER_MAX; i++) {
            assertThat(when(createKey("key" + i))).isInstanceOf(IdentityDone.class);
        }
        assertRejected(when(createKey("CYXKEYAAAAAAAAAAAAA3")), IdentityRejection.LIMIT_EXCEEDED);
        var _ = when(new DeleteAccessKey(Given.command(4), KEY, 400));
        assertThat(when(createKey("CYXKEYAAAAAAAAAAAAA3"))).isInstanceOf(IdentityDone.class);
    }

    @Test
    void settingKeyStatusIsIdempotent() {
        assertRejected(when(set(AccessKeyStatus.INACTIVE)), IdentityRejection.NO_SUCH_ENTITY);
        var _ = when(create("alice"));
        var _ = when(createKey(KEY));
        assertThat(when(set(AccessKeyStatus.ACTIVE))).isInstanceOf(IdentityDone.class);
        assertThat(events).hasSize(2);
        assertThat(when(set(AccessKeyStatus.INACTIVE))).isInstanceOf(IdentityDone.class);
        assertThat(events.getLast())
                .isEqualTo(
                        new AccessKeyStatusChanged(
                                Given.command(3), "alice", KEY, AccessKeyStatus.INACTIVE, 300));
        assertThat(user)
                .satisfies(row ->
                        assertThat(row.keys())
                                .containsExactly(
                                        new AccessKeyRow(
                                                KEY, AccessKeyStatus.INACTIVE, 200, 0, false)));
    }

    @Test
    void deletesUserOnlyWithoutKeysAndPolicies() {
        DeleteUser delete = new DeleteUser(Given.command(5), "alice", 500);
        assertRejected(when(delete), IdentityRejection.NO_SUCH_ENTITY);
        var _ = when(create("alice"));
        var _ = when(createKey(KEY));
        assertRejected(when(delete), IdentityRejection.DELETE_CONFLICT);
        assertThat(when(new DeleteAccessKey(Given.command(4), KEY, 400)))
                .isInstanceOf(IdentityDone.class);
        hasPolicies = true;
        assertRejected(when(delete), IdentityRejection.DELETE_CONFLICT);
        hasPolicies = false;
        assertThat(when(delete)).isInstanceOf(IdentityDone.class);
        assertThat(user).isNull();
        assertRejected(
                when(new DeleteAccessKey(Given.command(6), KEY, 600)),
                IdentityRejection.NO_SUCH_ENTITY);
    }

    @Test
    void foldThrowsOnImpossibleEvent() {
        assertThatThrownBy(() ->
                        IdentityFold.apply(
                                null,
                                new AccessKeyStatusChanged(
                                        Given.command(1), "alice", KEY, AccessKeyStatus.ACTIVE, 1)))
                .isInstanceOf(IllegalStateException.class);
    }
}
