package io.cyxcloud.cli.users;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.admin.identity.PolicyApi;
import io.cyxcloud.admin.identity.UserApi;
import io.cyxcloud.cli.CyxCloud;
import io.cyxcloud.events.identity.AccessKeyStatus;
import io.cyxcloud.s3.identity.AccessKeyPair;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

class UserCommandTest {
    private static final List<UserApi.Key> KEYS =
            List.of(
                    new UserApi.Key(
                            "CYXKEYAAAAAAAAAAAAAA",
                            AccessKeyStatus.INACTIVE,
                            1_700_000_001_000L,
                            1_700_000_002_000L,
                            true));
    private static final UserApi.User ALICE =
            new UserApi.User(
                    "alice",
                    "Alice A.",
                    "ab".repeat(32),
                    true,
                    1_700_000_000_123L,
                    KEYS,
                    new UserApi.UserQuota(0, 0, 0),
                    "arn",
                    List.of(),
                    List.of(),
                    false);

    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();

    private int run(String... arguments) {
        CommandLine line = CyxCloud.commandLineFor(arguments);
        line.setOut(new PrintWriter(out, true));
        line.setErr(new PrintWriter(err, true));
        return line.execute(arguments);
    }

    @Test
    void printsOneLinePerUserAndKey() {
        assertThat(UserReport.users(List.of(ALICE)).lines().toList())
                .hasSize(2)
                .last()
                .asString()
                .matches("alice +Alice A\\. +1 +2023-11-14T22:13:20Z +tenant +(ab){32}");
        assertThat(UserReport.keys(KEYS, 0).lines().toList())
                .hasSize(2)
                .last()
                .asString()
                .matches("CYXKEYAAAAAAAAAAAAAA +inactive +2023-11-14T22:13:21Z +\\S+:22Z +own");
        assertThat(UserReport.keys(KEYS, 1_700_000_002_000L)).contains(" expired ");
    }

    @Test
    void anExpiryIsADurationOrATime() {
        assertThat(UserKeyCommand.expiresMs("2h", 5)).isEqualTo(7_200_005);
        assertThat(UserKeyCommand.expiresMs("1970-01-01T00:01:00Z", 5)).isEqualTo(60_000);
    }

    @Test
    void printsOneLinePerPolicyAndGroup() {
        var policies =
                List.of(
                        new PolicyApi.HeldPolicy("own", false, "{}"),
                        new PolicyApi.HeldPolicy("readers", true, null));
        assertThat(UserReport.text(policies).lines())
                .containsExactly("own {}", "readers (managed)");
        assertThat(UserReport.json(policies).lines())
                .contains("{\"policy\":\"readers\",\"managed\":true,\"document\":null}");
        var groups = List.of(new UserApi.Group("staff", 0, List.of("alice"), false));
        assertThat(UserReport.table(groups).lines().toList())
                .hasSize(2)
                .last()
                .asString()
                .matches("staff +0 +alice");
        assertThat(UserReport.table(List.of(new UserApi.Group("old", 0, null, true))))
                .contains("old (disabled)");
        assertThat(UserReport.json(groups))
                .isEqualTo(
                        "{\"group\":\"staff\",\"policyCount\":0,\"members\":[\"alice\"],\"disabled\":false}\n");
    }

    @Test
    void printsOneJsonObjectPerLine() {
        assertThat(UserReport.json(List.of(ALICE, ALICE)).lines().toList())
                .hasSize(2)
                .first()
                .asString()
                .startsWith("{\"name\":\"alice\",\"displayName\":\"Alice A.\"")
                .contains("\"status\":\"INACTIVE\"")
                .doesNotContain("secret");
    }

    @Test
    void keyPairRevealsSecretOnlyInCredentialsOutput() {
        AccessKeyPair pair = AccessKeyPair.generate();
        assertThat(pair.accessKey()).matches("[A-Z2-7]{20}");
        assertThat(pair.secret()).matches("[A-Za-z0-9]{40}");
        assertThat(pair).isNotEqualTo(AccessKeyPair.generate());
        assertThat(pair.toString()).contains(pair.accessKey()).doesNotContain(pair.secret());
        var key = new UserApi.CreatedKey(pair.accessKey(), pair.secret());
        assertThat(key.toString()).doesNotContain(pair.secret());
        assertThat(UserReport.credentials(key)).contains(pair.accessKey()).contains(pair.secret());
        assertThat(UserReport.json(List.of(key))).contains("\"" + pair.secret() + "\"");
    }

    @Test
    void everyCommandRequiresItsArguments() {
        for (String[] command :
                new String[][] {
                    {"user", "create"},
                    {"user", "delete"},
                    {"user", "key", "create"},
                    {"user", "key"},
                    {"user", "key", "update", "--status=inactive"},
                    {"user", "key", "update", "KEY"},
                    {"user", "key", "delete"},
                    {"user", "policy", "attach", "alice"},
                    {"user", "policy", "--group"},
                    {"user", "policy", "detach", "alice"},
                    {"user", "group", "add"},
                    {"user", "group", "remove"}
                }) {
            assertThat(run(command)).isEqualTo(2);
        }
        assertThat(err.toString().lines().filter(line -> line.contains("Missing required")))
                .hasSize(12);
        assertThat(run("user", "--help")).isZero();
        assertThat(out.toString()).contains("create", "--json", "delete", "key");
    }
}
