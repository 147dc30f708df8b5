package io.cyxcloud.tools.migration;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.admin.api.AdminClient;
import io.cyxcloud.admin.api.AdminException;
import io.cyxcloud.admin.api.Endpoint;
import io.cyxcloud.admin.api.None;
import io.cyxcloud.admin.identity.PolicyApi;
import io.cyxcloud.admin.identity.UserApi;
import io.cyxcloud.events.identity.AccessKeyStatus;
import io.cyxcloud.jobs.migration.core.MigrationFinding;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Tests which keys an import creates. */
class IdentityImportTest implements AdminClient {
    private static final String POLICY =
            "{\"Statement\":{\"Effect\":\"Allow\",\"Action\":\"s3:*\",\"Resource\":\"*\"}}";
    private static final List<IdentityPlan.Key> KEYS =
            List.of(
                    new IdentityPlan.Key("bob", "secret", true, null, null),
                    new IdentityPlan.Key("app", "secret", false, POLICY, Long.MAX_VALUE),
                    new IdentityPlan.Key("expired", "secret", true, POLICY, 1L));

    private final List<UserApi.NewKey> created = new ArrayList<>();
    private final List<MigrationFinding> findings = new ArrayList<>();
    private @Nullable String displayName;

    @Test
    void aKeyIsCreatedWithItsLimitsAndStatus() throws Exception {
        assertThat(run(false)).isEqualTo(2);
        assertThat(created.getLast())
                .isEqualTo(
                        new UserApi.NewKey(
                                "bob",
                                "app",
                                "secret",
                                POLICY,
                                Long.MAX_VALUE,
                                AccessKeyStatus.INACTIVE));
        assertThat(findings).extracting(MigrationFinding::key).containsExactly("expired");
    }

    @Test
    void aRevokedKeyReturnsOnlyOnRequest() throws Exception {
        assertThat(run(false)).isEqualTo(2);
        created.removeLast();
        assertThat(run(false)).isEqualTo(1);
        assertThat(problems()).containsExactly("app");
        assertThat(run(true)).isEqualTo(2);
        assertThat(created).hasSize(2);
    }

    @Test
    void anotherUserWithTheSameNameGetsNoKey() throws Exception {
        displayName = "Bob";
        assertThat(run(true)).isZero();
        assertThat(problems()).contains("bob", "app");
    }

    private int run(boolean addsMissingKeys) throws Exception {
        var bob = new IdentityPlan.Account("bob", List.of(), List.of(), Map.of(), KEYS);
        return new IdentityImport(this, false, addsMissingKeys, findings::add)
                .run(new IdentityPlan(Map.of(), Map.of(), List.of(bob)));
    }

    private List<String> problems() {
        return findings.stream()
                .filter(one -> one.level() == MigrationFinding.Level.PROBLEM)
                .map(MigrationFinding::key)
                .toList();
    }

    @Override
    public <Q extends Record, R> R call(Endpoint<Q, R> endpoint, Q request) {
        return endpoint.response().cast(respond(endpoint, request));
    }

    private Object respond(Endpoint<?, ?> endpoint, Record request) {
        if (request instanceof UserApi.NewUser user) {
            displayName = user.displayName();
        } else if (request instanceof UserApi.NewKey key) {
            created.add(key);
            return new UserApi.CreatedKey("", "");
        } else if (endpoint.equals(UserApi.GET)) {
            return user();
        } else if (endpoint.equals(UserApi.LIST_GROUPS)) {
            return new UserApi.GroupList(List.of());
        } else if (endpoint.equals(PolicyApi.LIST)) {
            return new PolicyApi.PolicyList(List.of());
        } else if (endpoint.method() == Endpoint.Method.GET) {
            return new PolicyApi.HeldPolicies(List.of());
        }
        return None.VALUE;
    }

    private UserApi.User user() {
        if (displayName == null) {
            throw AdminException.notFound("there is no user bob");
        }
        List<UserApi.Key> keys =
                created.stream()
                        .map(key -> String.valueOf(key.accessKey()))
                        .map(id -> new UserApi.Key(id, AccessKeyStatus.ACTIVE, 0, 0, false))
                        .toList();
        return new UserApi.User(
                "bob",
                displayName,
                "",
                false,
                0,
                keys,
                new UserApi.UserQuota(0, 0, 0),
                "",
                null,
                null,
                false);
    }

    @Override
    public void close() {}
}
