package io.cyxcloud.placement.model;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.events.identity.AccessKeyRow;
import io.cyxcloud.events.identity.Entity;
import io.cyxcloud.events.identity.EntityKind;
import io.cyxcloud.events.identity.IdentityCommand;
import io.cyxcloud.events.identity.IdentityCommand.CreateAccessKey;
import io.cyxcloud.events.identity.IdentityCommand.CreateUser;
import io.cyxcloud.events.identity.IdentityCommand.DeleteAccessKey;
import io.cyxcloud.events.identity.IdentityCommand.DeleteUser;
import io.cyxcloud.events.identity.IdentityCommand.EditAccessKey;
import io.cyxcloud.events.identity.IdentityCommand.SetAccessKeyStatus;
import io.cyxcloud.events.identity.IdentityCommand.SetUserQuota;
import io.cyxcloud.events.identity.IdentityEvent;
import io.cyxcloud.events.identity.IdentityLimits;
import io.cyxcloud.events.identity.IdentityReply;
import io.cyxcloud.events.identity.IdentityReply.EntityDone;
import io.cyxcloud.events.identity.IdentityReply.IdentityDone;
import io.cyxcloud.events.identity.UserRow;
import io.cyxcloud.events.value.CommandId;
import io.cyxcloud.events.value.Quota;
import io.cyxcloud.placement.identity.IdentityTables;
import io.cyxcloud.placement.identity.core.EntityDecider;
import io.cyxcloud.placement.identity.core.IdentityDecider;
import io.cyxcloud.placement.object.core.Given;
import io.cyxcloud.placement.runtime.core.Decision;
import io.cyxcloud.placement.store.KeyBuilder;
import io.cyxcloud.placement.store.Rows;
import io.cyxcloud.placement.store.StoreKeys;
import io.cyxcloud.testkit.Seeds;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.common.utils.Bytes;
import org.junit.jupiter.api.Test;

/** Compares the identity tables with an in-memory model under random commands and retries. */
class IdentityModelTest {
    private static final int COMMANDS = 20_000;

    private final long seed = Seeds.next();
    private final RandomIdentities commands = new RandomIdentities(new Random(seed));
    private final Random random = new Random(seed + 1);
    private final MapStore store = new MapStore();
    private final IdentityTables tables = new IdentityTables(new Rows(store));
    private final Model model = new Model();
    private final List<IdentityCommand> sent = new ArrayList<>();
    private final Map<CommandId, IdentityReply> replies = new HashMap<>();
    private long offset;

    /** A reference implementation of the identity rules that uses a map instead of a log. */
    private static final class Model {
        final Map<String, UserRow> users = new TreeMap<>();
        final EntityModel entities = new EntityModel();

        boolean apply(IdentityCommand command) {
            return switch (command) {
                case CreateUser c ->
                        users.putIfAbsent(
                                        c.name(),
                                        new UserRow(
                                                c.name(),
                                                c.displayName(),
                                                c.ownerId(),
                                                c.tenant(),
                                                c.atMs(),
                                                List.of()))
                                == null;
                case DeleteUser c -> {
                    UserRow user = users.get(c.name());
                    boolean allowed =
                            user != null && user.keys().isEmpty() && entities.isBare(c.name());
                    if (allowed) {
                        users.remove(c.name());
                    }
                    yield allowed;
                }
                case SetUserQuota c -> {
                    UserRow user = users.get(c.name());
                    if (user == null || !(user.tenant() || c.quota().equals(Quota.NONE))) {
                        yield false;
                    }
                    put(user, user.keys(), c.quota());
                    yield true;
                }
                case CreateAccessKey c -> {
                    UserRow user = users.get(c.user());
                    if (user == null
                            || user.keys().size() == IdentityLimits.KEYS_PER_USER_MAX
                            || has(c.accessKey())) {
                        yield false;
                    }
                    List<AccessKeyRow> keys = new ArrayList<>(user.keys());
                    keys.add(new AccessKeyRow(c.accessKey(), c.status(), c.atMs(), 0, false));
                    put(user, keys);
                    yield true;
                }
                case EditAccessKey _ -> throw new AssertionError("edits are not generated");
                case SetAccessKeyStatus c -> {
                    boolean allowed = has(c.accessKey());
                    for (UserRow user : List.copyOf(users.values())) {
                        put(
                                user,
                                user.keys().stream()
                                        .map(k ->
                                                k.accessKey().equals(c.accessKey())
                                                        ? k.withStatus(c.status())
                                                        : k)
                                        .toList());
                    }
                    yield allowed;
                }
                case IdentityCommand.RewrapSecret c -> has(c.accessKey());
                case DeleteAccessKey c -> {
                    boolean allowed = has(c.accessKey());
                    for (UserRow user : List.copyOf(users.values())) {
                        put(
                                user,
                                user.keys().stream()
                                        .filter(k -> !k.accessKey().equals(c.accessKey()))
                                        .toList());
                    }
                    yield allowed;
                }
                case IdentityCommand.ForEntity about -> entities.apply(about, users.keySet());
            };
        }

        private boolean has(String accessKey) {
            return users.values().stream()
                    .flatMap(user -> user.keys().stream())
                    .anyMatch(key -> key.accessKey().equals(accessKey));
        }

        private void put(UserRow user, List<AccessKeyRow> keys) {
            put(user, keys, user.quota());
        }

        private void put(UserRow user, List<AccessKeyRow> keys, Quota quota) {
            users.put(
                    user.name(),
                    new UserRow(
                            user.name(),
                            user.displayName(),
                            user.ownerId(),
                            user.tenant(),
                            user.createdMs(),
                            keys,
                            quota));
        }
    }

    private IdentityReply execute(IdentityCommand command) {
        Decision<IdentityEvent, IdentityReply> decision =
                switch (command) {
                    case IdentityCommand.ForUser about ->
                            IdentityDecider.decide(tables.load(about), about);
                    case IdentityCommand.ForEntity about ->
                            EntityDecider.decide(tables.load(about), about);
                };
        decision.events().forEach(tables::store);
        tables.recordDecision(offset++, command.commandId(), decision.reply());
        return decision.reply();
    }

    @Test
    void tablesMatchModelAndRetriesAreIdempotent() {
        for (int i = 0; i < COMMANDS; i++) {
            if (!sent.isEmpty() && random.nextInt(8) == 0) {
                int back = 1 + random.nextInt(Math.min(sent.size(), 400));
                IdentityCommand retry = sent.get(sent.size() - back);
                assertThat(execute(retry))
                        .as("-Dseed=%d, retry of %s", seed, retry)
                        .isEqualTo(replies.get(retry.commandId()));
            } else {
                IdentityCommand command = commands.command(i);
                IdentityReply reply = execute(command);
                assertThat(reply instanceof IdentityDone || reply instanceof EntityDone)
                        .as("-Dseed=%d, %s: %s", seed, command, reply)
                        .isEqualTo(model.apply(command));
                sent.add(command);
                replies.put(command.commandId(), reply);
            }
            if (i % 50 == 0) {
                assertThat(tables.users())
                        .as("-Dseed=%d", seed)
                        .containsExactlyElementsOf(model.users.values());
                assertAccessKeyIndexMatchesUsers();
                for (EntityKind kind : EntityKind.values()) {
                    assertThat(tables.entities(new Entity(kind, ""), Integer.MAX_VALUE))
                            .as("-Dseed=%d", seed)
                            .extracting(EntityModel::text)
                            .isEqualTo(model.entities.describe(kind));
                }
            }
        }
        assertThat(model.users).isNotEmpty();
    }

    @Test
    void onlyRecentDecisionsAreKept() {
        for (int i = 0; i < 3 * IdentityTables.DECIDED_OFFSETS_MAX; i++) {
            var _ = execute(commands.command(i));
        }
        assertThat(rows('l')).hasSize(IdentityTables.DECIDED_OFFSETS_MAX + 1);
        assertThat(rows('z')).hasSize(IdentityTables.DECIDED_OFFSETS_MAX + 1);
        assertThat(tables.findReply(Given.command(1))).isNull();
    }

    private void assertAccessKeyIndexMatchesUsers() {
        Set<Bytes> expected = new HashSet<>();
        tables.users()
                .forEach(user ->
                        user.keys()
                                .forEach(key ->
                                        expected.add(
                                                new KeyBuilder('a').text(key.accessKey()).key())));
        assertThat(new HashSet<>(rows('a'))).as("-Dseed=%d", seed).isEqualTo(expected);
    }

    private List<Bytes> rows(char table) {
        List<Bytes> keys = new ArrayList<>();
        Bytes prefix = StoreKeys.table(table);
        new Rows(store).scan(prefix, StoreKeys.after(prefix), (key, _) -> keys.add(key));
        return keys;
    }
}
