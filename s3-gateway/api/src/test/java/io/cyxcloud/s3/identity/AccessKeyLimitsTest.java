package io.cyxcloud.s3.identity;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cyxcloud.events.identity.AccessKeyStatus;
import io.cyxcloud.events.identity.Entity;
import io.cyxcloud.events.identity.EntityRow;
import io.cyxcloud.events.identity.IdentityEvent;
import io.cyxcloud.events.identity.KeyLimits;
import io.cyxcloud.events.value.CommandId;
import io.cyxcloud.ingest.keys.FileKeyProvider;
import io.cyxcloud.ingest.keys.SecretCipher;
import io.cyxcloud.s3.auth.core.AccessKeys;
import io.cyxcloud.s3.auth.core.Credential;
import io.cyxcloud.s3.auth.core.Session;
import io.cyxcloud.s3.policy.core.BucketPolicy.Verdict;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that the policy and the expiry of a key bind it, and every session that it creates. */
class AccessKeyLimitsTest {
    private static final Credential ROOT = Credential.root("ROOTKEY", "secret", "root-id", "root");
    private static final CommandId COMMAND = new CommandId(new UUID(0, 1));
    private static final long EXPIRES_MS = 1_000;
    private static final String ALL =
            """
            {"Statement": {"Effect": "Allow", "Action": ["*", "admin:*", "cyx:*"], "Resource": "*"}}
            """;

    private final AccessKeys keys = new AccessKeys();
    @TempDir private Path directory;
    private SecretCipher secrets;
    private UserCredentials credentials;

    @BeforeEach
    void open() throws IOException {
        secrets = new SecretCipher(FileKeyProvider.open(directory.resolve("kek")));
        credentials = new UserCredentials(ROOT, secrets);
        credentials.setUsers(keys);
        keys.apply(
                new IdentityEvent.EntityChanged(
                        COMMAND, EntityRow.of(Entity.role("role"), "role-id", "", "", 0), 0));
    }

    @Test
    void onlyRootIsAcceptedWhileTheUsersAreStale() {
        credentials.acceptUsersWhile(() -> false);
        assertThatThrownBy(() -> credential("key", KeyLimits.NONE, 0))
                .hasMessageContaining("try again");
        assertThat(credentials.find(ROOT.accessKey())).contains(ROOT);
    }

    /** Returns the credential of a long-term key, or of its session of the given kind. */
    private Credential credential(String kind, KeyLimits limits, long nowMs) {
        String accessKey = "key" + keys.all().size();
        keys.apply(
                new IdentityEvent.AccessKeyCreated(
                        COMMAND,
                        "bob",
                        "bob-id",
                        accessKey,
                        secrets.encrypt(accessKey, "secret"),
                        AccessKeyStatus.ACTIVE,
                        limits,
                        0));
        if (kind.equals("key")) {
            return credentials.require(accessKey, null, nowMs);
        }
        boolean isRole = kind.equals("role");
        String source = Session.sourceOf(credentials.require(accessKey, null, 0));
        SessionToken token =
                new SessionToken(
                        "s",
                        isRole ? "role-id" : "bob-id",
                        new Session(
                                isRole ? "role" : "",
                                kind.equals("session") ? "" : "name",
                                source,
                                0),
                        Long.MAX_VALUE,
                        isRole ? ALL : "");
        return credentials.require(
                "TEMP", new SessionTokens(secrets).encrypt("TEMP", token), nowMs);
    }

    private static Verdict verdict(Credential credential, String action) {
        return credential.policies().evaluate(action, "arn:aws:s3:::b/k", (_, _) -> null);
    }

    @ParameterizedTest
    @ValueSource(strings = {"key", "session", "role", "delegated"})
    void thePolicyDeniesWhatItDoesNotAllowAndGrantsNothing(String kind) {
        Credential reader =
                credential(kind, new KeyLimits(ALL.replace("[\"*", "[\"s3:Get*"), 0), 0);
        assertThat(verdict(reader, "s3:getobject")).isEqualTo(Verdict.NO_MATCH);
        assertThat(verdict(reader, "s3:putobject")).isEqualTo(Verdict.DENIED);
        assertThat(credentials.expiresMs(reader)).isEqualTo(Long.MAX_VALUE);
    }

    @ParameterizedTest
    @ValueSource(strings = {"key", "session", "role", "delegated"})
    void nothingOutlivesTheKey(String kind) {
        KeyLimits limits = new KeyLimits("", EXPIRES_MS);
        assertThat(credentials.expiresMs(credential(kind, limits, EXPIRES_MS - 1)))
                .isEqualTo(EXPIRES_MS);
        assertThatThrownBy(() -> credential(kind, limits, EXPIRES_MS))
                .hasMessageContaining("expired");
    }

    @ParameterizedTest
    @ValueSource(strings = {"key", "session", "role"})
    void aLimitedKeyCannotObtainAnotherCredential(String kind) {
        Credential unlimited = credential(kind, KeyLimits.NONE, 0);
        Credential restricted = credential(kind, new KeyLimits(ALL, 0), 0);
        Credential expiring = credential(kind, new KeyLimits("", EXPIRES_MS), 0);
        String escapes =
                """
                iam:createaccesskey iam:updateaccesskey admin:manageownkeys admin:createjointoken
                iam:createrole iam:updateassumerolepolicy iam:createpolicy iam:createpolicyversion
                iam:deletepolicy iam:putuserpolicy iam:putgrouppolicy iam:putrolepolicy
                iam:deleteuserpolicy iam:deletegrouppolicy iam:deleterolepolicy iam:attachuserpolicy
                iam:attachgrouppolicy iam:attachrolepolicy iam:detachuserpolicy iam:detachrolepolicy
                iam:addusertogroup iam:removeuserfromgroup iam:updateuser iam:taguser iam:untagrole
                admin:startmigration admin:setreplicationtarget\
                """;
        for (String action : escapes.split("\\s+", -1)) {
            assertThat(verdict(unlimited, action)).isEqualTo(Verdict.NO_MATCH);
            assertThat(verdict(restricted, action)).isEqualTo(Verdict.DENIED);
            assertThat(verdict(expiring, action)).isEqualTo(Verdict.DENIED);
        }
        String others =
                "admin:getstatus cyx:importobject sts:assumerole iam:getpolicy iam:deleteaccesskey";
        for (String action : others.split(" ", -1)) {
            assertThat(verdict(expiring, action)).isEqualTo(Verdict.NO_MATCH);
        }
    }

    @Test
    void aKeyCannotAssumeARoleThatWouldChangeTheMeaningOfItsPolicy() {
        String policy =
                """
                {"Statement": [{"Effect": "Allow", "Action": "*", "Resource": "*"},
                  {"Effect": "Deny", "Action": "s3:*", "Resource": "*",
                   "Condition": {"StringEquals": {"aws:UserName": "bob"}}}]}
                """;
        assertThat(verdict(credential("key", new KeyLimits(policy, 0), 0), "sts:assumerole"))
                .isEqualTo(Verdict.DENIED);
    }

    @Test
    void aDelegatedSessionOfRootHasOnlyS3() {
        var session = new Session("", "name", Session.sourceOf(ROOT), 0);
        String token =
                new SessionTokens(secrets)
                        .encrypt("TEMP", new SessionToken("s", "root-id", session, 1, ALL));
        Credential delegated = credentials.require("TEMP", token, 0);

        assertThat(delegated.root()).isFalse();
        assertThat(delegated.arn()).isEqualTo(ROOT.arn());
        assertThat(delegated.policies().reachesAllAccounts("*", (_, _) -> null)).isTrue();
        assertThat(verdict(delegated, "s3:putobject")).isEqualTo(Verdict.ALLOWED);
        for (String action : List.of("admin:createjointoken", "iam:createuser", "sts:assumerole")) {
            assertThat(verdict(delegated, action)).isEqualTo(Verdict.DENIED);
        }
    }
}
