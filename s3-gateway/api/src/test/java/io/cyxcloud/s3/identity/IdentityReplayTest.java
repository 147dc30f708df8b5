package io.cyxcloud.s3.identity;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.events.codec.AvroCodec;
import io.cyxcloud.events.codec.RecordMarker;
import io.cyxcloud.events.identity.AccessKeyStatus;
import io.cyxcloud.events.identity.EncryptedSecret;
import io.cyxcloud.events.identity.Entity;
import io.cyxcloud.events.identity.EntityLabels;
import io.cyxcloud.events.identity.IdentityCommand;
import io.cyxcloud.events.identity.IdentityCommand.CreateAccessKey;
import io.cyxcloud.events.identity.IdentityCommand.CreateEntity;
import io.cyxcloud.events.identity.IdentityCommand.CreateUser;
import io.cyxcloud.events.identity.IdentityCommand.DeleteAccessKey;
import io.cyxcloud.events.identity.IdentityCommand.DeleteEntity;
import io.cyxcloud.events.identity.IdentityCommand.DeleteUser;
import io.cyxcloud.events.identity.IdentityCommand.ReplaceDocument;
import io.cyxcloud.events.identity.IdentityCommand.RewrapSecret;
import io.cyxcloud.events.identity.IdentityCommand.SetAccessKeyStatus;
import io.cyxcloud.events.identity.IdentityCommand.SetAttachment;
import io.cyxcloud.events.identity.IdentityCommand.SetUserQuota;
import io.cyxcloud.events.identity.IdentityEvent;
import io.cyxcloud.events.identity.IdentityEvent.IdentitiesRestated;
import io.cyxcloud.events.identity.KeyLimits;
import io.cyxcloud.events.log.IdentityReplay;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.CommandId;
import io.cyxcloud.events.value.Quota;
import io.cyxcloud.events.value.WrappedKey;
import io.cyxcloud.placement.client.IdentityClient;
import io.cyxcloud.s3.auth.core.AccessKeys;
import io.cyxcloud.s3.auth.core.Credential;
import io.cyxcloud.s3.auth.core.Session;
import io.cyxcloud.s3.policy.core.IdentityPolicies;
import io.cyxcloud.testkit.Seeds;
import io.cyxcloud.testkit.metadata.InMemoryPlacement;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.record.TimestampType;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Compares readers that start anywhere in the real fold's events with one that has them all. */
class IdentityReplayTest {
    private static final AvroCodec<IdentityEvent> CODEC = AvroCodec.strict(IdentityEvent.class);
    private static final int USERS = 8;
    private static final int KEYS = 24;

    private final Random random = new Random(Seeds.next());
    private final List<IdentityEvent> log = new ArrayList<>();

    @Test
    void aLateReaderHasTheWholeStateOrNone() {
        InMemoryPlacement placement = new InMemoryPlacement();
        placement.onIdentityEvent(log::add);
        try (IdentityClient client = placement.identities()) {
            for (int i = 0; i < 4_000; i++) {
                var _ = client.execute(command(i));
            }
        }
        assertThat(log)
                .anyMatch(one -> one instanceof IdentitiesRestated page && !page.from().isEmpty());

        AccessKeys all = new AccessKeys();
        IdentityReplay<AccessKeys> late = replay(1);
        int createdCount = 0;
        for (int offset = 0; offset < log.size(); offset++) {
            IdentityEvent event = log.get(offset);
            all.apply(event);
            late.accept(record(offset, CODEC.encode(event)));
            if (late.state().isPresent()) {
                assertThat(describe(late.requireState())).isEqualTo(describe(all));
                late = random.nextInt(20) == 0 ? replay(offset + 1L) : late;
                createdCount = 0;
            } else if (event instanceof IdentityEvent.AccessKeyCreated) {
                assertThat(++createdCount)
                        .as("keys created without a snapshot")
                        .isLessThan(2 * KEYS);
            }
        }
    }

    @Test
    void neitherPaddingNorAMissingPageYieldsAState() {
        IdentityReplay<AccessKeys> replay = replay(0);
        assertThat(replay.state()).isPresent();
        replay.accept(record(0, new byte[0]));
        assertThat(replay.state()).isEmpty();
        for (var range :
                List.of(List.of("a", ""), List.of("", "a"), List.of("b", "c"), List.of("c", ""))) {
            var page = new IdentitiesRestated(range.getFirst(), range.getLast(), List.of());
            replay.accept(record(1, CODEC.encode(page)));
            assertThat(replay.state()).isEmpty();
        }
    }

    private static List<Object> describe(AccessKeys keys) {
        List<Object> facts = new ArrayList<>(List.of(Set.copyOf(keys.all())));
        for (int i = 0; i < USERS; i++) {
            var key =
                    new AccessKeys.StoredKey(
                            "key",
                            secret(0, 0),
                            owner(i),
                            "u" + i,
                            AccessKeyStatus.ACTIVE,
                            KeyLimits.NONE);
            facts.addAll(
                    List.of(
                            keys.policies(key).statements().size(),
                            keys.isTenant(key),
                            keys.quota(owner(i))));
            if (keys.displayName(owner(i)) != null) {
                facts.add(keys.policiesSinceMs(principal(i, null)));
            }
        }
        facts.add(
                keys.policiesSinceMs(
                        principal(0, new Session(Session.FEDERATED_ROLE, "s", "", 0))));
        return facts;
    }

    private static Credential principal(int user, @Nullable Session session) {
        return new Credential(
                "key",
                "secret",
                owner(user),
                owner(user),
                "u" + user,
                "U",
                IdentityPolicies.NONE,
                EntityLabels.NONE,
                session,
                false);
    }

    private IdentityCommand command(int number) {
        CommandId id = new CommandId(new UUID(0, number));
        int index = random.nextInt(USERS);
        String user = "u" + index;
        String key = "key" + random.nextInt(KEYS);
        Entity policy = Entity.policy("p" + random.nextInt(3));
        String statement = "{\"Effect\":\"Deny\",\"Action\":\"*\",\"Resource\":\"*\"}";
        String deny = "{\"Statement\":" + Collections.nCopies(1 + number % 7, statement) + "}";
        var status = random.nextBoolean() ? AccessKeyStatus.ACTIVE : AccessKeyStatus.INACTIVE;
        EncryptedSecret secret = secret(number, random.nextInt(2));
        return switch (random.nextInt(12)) {
            case 0 -> new CreateUser(id, user, "U", owner(index), random.nextBoolean(), number);
            case 1 -> new DeleteUser(id, user, number);
            case 2 -> new SetUserQuota(id, user, new Quota(number, 0), number);
            case 3, 4 ->
                    new CreateAccessKey(
                            id,
                            user,
                            key,
                            secret,
                            status,
                            new KeyLimits("x".repeat(30_000), 0),
                            number);
            case 5 -> new SetAccessKeyStatus(id, key, status, number);
            case 6 -> new RewrapSecret(id, key, secret.key());
            case 7 -> new DeleteAccessKey(id, key, number);
            case 8 -> new CreateEntity(id, policy, owner(number), "", deny, number);
            case 9 -> new DeleteEntity(id, policy, number - random.nextLong(number + 1L));
            case 10 -> new ReplaceDocument(id, policy, deny, number, "");
            default ->
                    new SetAttachment(
                            id, Entity.user(user), policy.name(), random.nextInt(5) == 0, number);
        };
    }

    private static EncryptedSecret secret(int version, int nonce) {
        var key =
                new WrappedKey(
                        "kek" + version, Bytes.ofHex("01"), Bytes.ofHex("%016x".formatted(nonce)));
        return new EncryptedSecret(key, Bytes.ofHex("02"));
    }

    private static String owner(int index) {
        return "%064x".formatted(index);
    }

    private static IdentityReplay<AccessKeys> replay(long offset) {
        return new IdentityReplay<>(offset, AccessKeys::new, AccessKeys::apply);
    }

    private static ConsumerRecord<byte[], byte[]> record(long offset, byte[] value) {
        String topic = Topics.IDENTITY_EVENTS.name();
        return new ConsumerRecord<>(
                topic,
                0,
                offset,
                0,
                TimestampType.CREATE_TIME,
                0,
                0,
                new byte[1],
                value,
                RecordMarker.of(topic, value),
                Optional.empty());
    }
}
