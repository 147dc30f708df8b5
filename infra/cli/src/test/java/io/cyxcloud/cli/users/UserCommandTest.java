package io.cyxcloud.cli.users;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.cli.CyxCloud;
import io.cyxcloud.events.identity.AccessKeyRow;
import io.cyxcloud.events.identity.AccessKeyStatus;
import io.cyxcloud.events.identity.Entity;
import io.cyxcloud.events.identity.EntityRow;
import io.cyxcloud.events.identity.IdentityRejection;
import io.cyxcloud.events.identity.IdentityReply.IdentityRejected;
import io.cyxcloud.events.identity.InlinePolicy;
import io.cyxcloud.events.identity.UserRow;
import io.cyxcloud.s3.identity.AccessKeyPair;
import io.cyxcloud.server.json.EventJson;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

class UserCommandTest {
    private static final UserRow ALICE =
            new UserRow(
                    "alice",
                    "Alice A.",
                    "ab".repeat(32),
                    1_700_000_000_123L,
                    List.of(
                            new AccessKeyRow(
                                    "CYXKEYAAAAAAAAAAAAAA",
                                    AccessKeyStatus.INACTIVE,
                                    1_700_000_001_000L)));

    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();

    private int run(String... arguments) {
        CommandLine line = CyxCloud.commandLine();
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
                .matches("alice +Alice A\\. +1 +2023-11-14T22:13:20Z +(ab){32}");
        assertThat(UserReport.keys(ALICE).lines().toList())
                .hasSize(2)
                .last()
                .asString()
                .matches("CYXKEYAAAAAAAAAAAAAA +inactive +2023-11-14T22:13:21Z");
    }

    @Test
    void printsOneLinePerPolicyAndGroup() {
        EntityRow staff = EntityRow.of(Entity.group("staff"), "ab".repeat(32), "", "", 1);
        EntityRow alice =
                EntityRow.of(Entity.user("alice"), "ab".repeat(32), "", "", 1)
                        .withInline(List.of(new InlinePolicy("own", "{}")))
                        .withAttached(List.of("readers"))
                        .withGroups(List.of("staff"));
        var policies = UserReport.policies(alice);
        assertThat(UserReport.text(policies).lines())
                .containsExactly("own {}", "readers (managed)");
        assertThat(EventJson.lines(policies).lines())
                .contains("{\"policy\":\"readers\",\"managed\":true,\"document\":null}");
        var groups = UserReport.groups(List.of(staff), List.of(alice));
        assertThat(UserReport.table(groups).lines().toList())
                .hasSize(2)
                .last()
                .asString()
                .matches("staff +0 +alice");
        assertThat(EventJson.lines(groups))
                .isEqualTo("{\"group\":\"staff\",\"policyCount\":0,\"members\":[\"alice\"]}\n");
    }

    @Test
    void printsOneJsonObjectPerLine() {
        assertThat(EventJson.lines(List.of(ALICE, ALICE)).lines().toList())
                .hasSize(2)
                .first()
                .asString()
                .startsWith("{\"name\":\"alice\",\"displayName\":\"Alice A.\"")
                .contains("\"status\":\"INACTIVE\"")
                .doesNotContain("secret");
    }

    @Test
    void explainsEveryRejectionInOneLine() {
        for (IdentityRejection reason : IdentityRejection.values()) {
            assertThat(UserReport.explain(new IdentityRejected(reason, "alice has 2 keys")))
                    .startsWith("alice has 2 keys")
                    .doesNotContain("\n");
        }
    }

    @Test
    void keyPairRevealsSecretOnlyInCredentialsOutput() {
        AccessKeyPair pair = AccessKeyPair.generate();
        assertThat(pair.accessKey()).matches("[A-Z2-7]{20}");
        assertThat(pair.secret()).matches("[A-Za-z0-9]{40}");
        assertThat(pair).isNotEqualTo(AccessKeyPair.generate());
        assertThat(pair.toString()).contains(pair.accessKey()).doesNotContain(pair.secret());
        assertThat(UserReport.credentials(pair)).contains(pair.accessKey()).contains(pair.secret());
        assertThat(UserReport.credentialsJson(pair)).contains("\"" + pair.secret() + "\"");
    }

    @Test
    void everyCommandRequiresItsArguments() {
        for (String[] command :
                new String[][] {
                    {"user", "create"},
                    {"user", "delete"},
                    {"user", "key", "create"},
                    {"user", "key", "list"},
                    {"user", "key", "disable"},
                    {"user", "key", "enable"},
                    {"user", "key", "delete"},
                    {"user", "policy", "set", "alice", "p"},
                    {"user", "policy", "list"},
                    {"user", "policy", "delete", "alice"},
                    {"user", "group", "create"},
                    {"user", "group", "add", "staff"},
                    {"user", "group", "remove", "staff"},
                    {"user", "group", "delete"}
                }) {
            assertThat(run(command)).isEqualTo(2);
        }
        assertThat(err.toString().lines().filter(line -> line.contains("Missing required")))
                .hasSize(14);
        assertThat(run("user", "key")).isEqualTo(2);
        assertThat(run("user", "--help")).isZero();
        assertThat(out.toString()).contains("create", "list", "delete", "key");
    }
}
