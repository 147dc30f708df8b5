package io.cyxcloud.s3.policy.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cyxcloud.events.identity.Entity;
import io.cyxcloud.events.identity.EntityLabels;
import io.cyxcloud.events.identity.EntityRow;
import io.cyxcloud.events.identity.IdentityEvent.EntityChanged;
import io.cyxcloud.events.identity.IdentityEvent.EntityDeleted;
import io.cyxcloud.events.identity.InlinePolicy;
import io.cyxcloud.events.json.Json;
import io.cyxcloud.events.value.CommandId;
import io.cyxcloud.s3.policy.core.BucketPolicy.Verdict;
import io.cyxcloud.s3.protocol.core.S3Error;
import io.cyxcloud.s3.protocol.core.S3Exception;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class IdentityPoliciesTest {
    private static final String BOB = "b".repeat(64);
    private static final CommandId COMMAND = new CommandId(new UUID(0, 1));

    /** Columns: bucket owner | Bob's identity policy | bucket policy | action | allowed. */
    private static final String CASES =
            """
            another's |       |       | GET_OBJECT        | no
            another's | Allow |       | GET_OBJECT        | yes
            another's |       | Allow | GET_OBJECT        | yes
            another's | Allow | Allow | GET_OBJECT        | yes
            another's | Deny  | Allow | GET_OBJECT        | no
            another's | Allow | Deny  | GET_OBJECT        | no
            another's | Deny  |       | GET_OBJECT        | no
            another's | Allow |       | PUT_BUCKET_POLICY | yes
            another's |       | Allow | PUT_BUCKET_POLICY | no
            another's | Deny  | Allow | PUT_BUCKET_POLICY | no
            bob's     |       |       | GET_OBJECT        | yes
            bob's     | Allow |       | GET_OBJECT        | yes
            bob's     | Deny  |       | GET_OBJECT        | no
            bob's     | Deny  | Allow | GET_OBJECT        | no
            bob's     |       | Deny  | GET_OBJECT        | no
            bob's     | Allow | Deny  | GET_OBJECT        | no
            bob's     |       | Deny  | PUT_BUCKET_POLICY | yes
            bob's     | Deny  |       | PUT_BUCKET_POLICY | no
            """;

    private final IdentityPolicyStore store = new IdentityPolicyStore();

    private static String document(String effect, String action, String resource) {
        return "{'Version':'2012-10-17','Statement':[{'Effect':'%s','Action':'%s','Resource':'%s'}]}"
                .formatted(effect, action, resource)
                .replace('\'', '"');
    }

    private void write(
            Entity entity,
            String document,
            List<String> inline,
            List<String> attached,
            List<String> groups) {
        store.apply(
                new EntityChanged(
                        COMMAND,
                        EntityRow.of(entity, BOB, "", document, 1)
                                .withInline(
                                        inline.stream().map(d -> new InlinePolicy("p", d)).toList())
                                .withAttached(attached)
                                .withGroups(groups),
                        1));
    }

    private void setBobPolicies(String... documents) {
        write(Entity.user("bob"), "", List.of(documents), List.of(), List.of());
    }

    private PolicyRequest request(Action action, String resource) {
        return new PolicyRequest(
                new Requester(
                        BOB, BOB, "bob", "", store.ofUser("bob"), EntityLabels.NONE, 0, false),
                action,
                PolicyRequest.arn(resource),
                (key, _) ->
                        switch (key) {
                            case USER_NAME -> "bob";
                            case USER_ID -> BOB;
                            default -> null;
                        });
    }

    private Verdict verdict(Action action, String resource) {
        return store.ofUser("bob").evaluate(request(action, resource));
    }

    @TestFactory
    Stream<DynamicTest> eitherMayAllowAndEitherMayDeny() {
        return CASES.lines()
                .map(line -> Stream.of(line.split("\\|", -1)).map(String::strip).toList())
                .map(cells ->
                        DynamicTest.dynamicTest(
                                String.join(" ", cells),
                                () ->
                                        assertThat(isBobAllowed(cells))
                                                .isEqualTo(cells.get(4).equals("yes"))));
    }

    private boolean isBobAllowed(List<String> cells) {
        Action action = Action.valueOf(cells.get(3));
        String resource = PolicyRequest.arn(action.onObject() ? "b/*" : "b");
        setBobPolicies(
                cells.get(1).isEmpty()
                        ? new String[0]
                        : new String[] {document(cells.get(1), "s3:*", resource)});
        BucketPolicy policy =
                cells.get(2).isEmpty()
                        ? null
                        : BucketPolicy.parse(
                                document(cells.get(2), "s3:*", "arn:aws:s3:::b*")
                                        .replace("\"Action\"", "\"Principal\":\"*\",\"Action\"")
                                        .getBytes(StandardCharsets.UTF_8),
                                "b");
        return new BucketAccess(policy, false, BucketAcls.none("owner"), List.of())
                .allows(
                        cells.get(0).equals("bob's"),
                        List.of(request(action, action.onObject() ? "b/k" : "b")));
    }

    @ParameterizedTest
    @CsvSource({
        "*, Deny, Resource, prod/secret/*, DENIED",
        "*, Deny, Resource, prod/other/*, ALLOWED",
        "*, Deny, Resource, prod/*, DENIED",
        "*, Deny, Resource, staging/secret/*, DENIED",
        "*, Deny, Resource, other/*, ALLOWED",
        "*, Deny, NotResource, fork/*, ALLOWED",
        "fork/*, Deny, Resource, prod/secret/*, DENIED",
        "fork/*, Deny, Resource, prod/secret/${aws:username}, DENIED",
        "fork/*, Deny, Resource, prod/*, ALLOWED",
        "fork/*, Deny, Resource, prod/* prod/secret/*, DENIED",
        "fork/*, Deny, Resource, prod/* prod/other/*, ALLOWED",
        "f*, Deny, Resource, prod*, ALLOWED",
        "fork/*, Deny, Resource, *, DENIED",
        "other/*, Allow, NotResource, prod/secret/*, NO_MATCH",
        "other/*, Allow, NotResource, prod/other/*, ALLOWED",
        "other/*, Allow, Resource, prod/*, NO_MATCH"
    })
    void whatIsWithheldInASourceIsWithheldInItsFork(
            String allowed, String effect, String element, String pattern, Verdict expected) {
        setBobPolicies(
                document("Allow", "s3:*", PolicyRequest.arn(allowed)),
                document(effect, "s3:*", "R")
                        .replace("Resource", element)
                        .replace(
                                "\"R\"",
                                Json.text(
                                        Stream.of(pattern.split(" "))
                                                .map(PolicyRequest::arn)
                                                .toList())));
        IdentityPolicies policies = store.ofUser("bob");
        PolicyRequest request = request(Action.GET_OBJECT, "fork/secret/bob");
        List<String> sources = List.of("prod", "staging");
        assertThat(policies.evaluate(request, sources)).isEqualTo(expected);

        setBobPolicies(document("Allow", "s3:*", PolicyRequest.arn("fork/*")));
        IdentityPolicies ofKey = store.ofUser("bob").restrictedBy(List.of(policies.statements()));
        assertThat(ofKey.evaluate(request, sources))
                .isEqualTo(expected == Verdict.ALLOWED ? expected : Verdict.DENIED);
    }

    @Test
    void combinesUserAndGroupPolicies() {
        write(
                Entity.policy("readers"),
                document("Allow", "s3:Get*", "*"),
                List.of(),
                List.of(),
                List.of());
        write(
                Entity.group("staff"),
                "",
                List.of(document("Allow", "s3:PutObject", "arn:aws:s3:::b/*")),
                List.of("readers"),
                List.of());
        write(
                Entity.user("bob"),
                "",
                List.of(document("Deny", "s3:*", "arn:aws:s3:::b/secret/*")),
                List.of(),
                List.of("staff"));
        assertThat(verdict(Action.GET_OBJECT, "b/k")).isEqualTo(Verdict.ALLOWED);
        assertThat(verdict(Action.PUT_OBJECT, "b/k")).isEqualTo(Verdict.ALLOWED);
        assertThat(verdict(Action.PUT_OBJECT, "c/k")).isEqualTo(Verdict.NO_MATCH);
        assertThat(verdict(Action.GET_OBJECT, "b/secret/k")).isEqualTo(Verdict.DENIED);
        assertThat(store.ofUser("alice")).isEqualTo(IdentityPolicies.NONE);

        write(Entity.group("staff"), "", List.of(), List.of(), List.of());
        assertThat(verdict(Action.GET_OBJECT, "b/k")).isEqualTo(Verdict.NO_MATCH);
        assertThat(verdict(Action.GET_OBJECT, "b/secret/k")).isEqualTo(Verdict.DENIED);
        store.apply(new EntityDeleted(COMMAND, Entity.user("bob"), 2));
        assertThat(verdict(Action.GET_OBJECT, "b/secret/k")).isEqualTo(Verdict.NO_MATCH);
    }

    @Test
    void namesThePolicyThatDenies() {
        String deny = document("Deny", "s3:*", "*");
        write(Entity.policy("closed"), deny, List.of(), List.of(), List.of());
        write(Entity.group("staff"), "", List.of(deny), List.of(), List.of());
        write(Entity.user("bob"), "", List.of(), List.of(), List.of("staff"));
        PolicyRequest get = request(Action.GET_OBJECT, "b/k");
        assertThat(store.ofUser("bob").explainDeny(get, List.of()))
                .contains("Statement 1 of inline policy p of group staff denies it.");
        assertThat(store.ofPolicies(List.of("closed")).explainDeny(get, List.of()))
                .contains("Statement 1 of policy closed denies it.");
        assertThat(
                        IdentityPolicies.NONE
                                .withSessionPolicy(document("Allow", "s3:Put*", "*"))
                                .explainDeny(get, List.of()))
                .contains("Nothing in the session policy allows it.");
    }

    @Test
    void substitutesUserVariables() {
        setBobPolicies(
                document("Allow", "s3:*", "arn:aws:s3:::homes/${aws:username}/${aws:userid}/*"));
        assertThat(verdict(Action.GET_OBJECT, "homes/bob/" + BOB + "/k"))
                .isEqualTo(Verdict.ALLOWED);
        assertThat(verdict(Action.GET_OBJECT, "homes/alice/" + BOB + "/k"))
                .isEqualTo(Verdict.NO_MATCH);
    }

    @Test
    void unparsablePolicyDeniesEverything() {
        setBobPolicies(document("Allow", "s3:*", "*"), "{\"Statement\":{\"New\":1}}");
        assertThat(verdict(Action.GET_OBJECT, "b/k")).isEqualTo(Verdict.DENIED);
    }

    @Test
    void evaluatesCorrectlyAfterCacheEviction() {
        for (int i = 0; i < 4_500; i++) {
            setBobPolicies(
                    document(
                            "Allow", "s3:*", "arn:aws:s3:::b" + i + "/" + "k".repeat(1_000) + "*"));
            assertThat(verdict(Action.GET_OBJECT, "b" + i + "/" + "k".repeat(1_000)))
                    .isEqualTo(Verdict.ALLOWED);
        }
        setBobPolicies(document("Allow", "s3:*", "arn:aws:s3:::b0/*"));
        assertThat(verdict(Action.GET_OBJECT, "b0/k")).isEqualTo(Verdict.ALLOWED);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "'Effect':'Allow','Action':'*','Resource':'*'",
                "'Effect':'Allow','Action':['s3:GetObject','ec2:Run*'],'Resource':['arn:aws:s3:::b']",
                "'Effect':'Deny','NotAction':'iam:*','NotResource':'arn:aws:s3:::b/*'",
                "'Sid':'x','Effect':'Allow','Action':'s3:*','Resource':'*',"
                        + "'Condition':{'Bool':{'aws:SecureTransport':'true'}}",
                "'Effect':'Allow','Action':'s3:*','Resource':'arn:aws:s3:::homes/${aws:username}/*'",
            })
    void acceptsValidStatement(String statement) {
        String text = ("{ 'Statement' : [{" + statement + "}] }").replace('\'', '"');
        assertThat(IdentityPolicies.check(text))
                .isEqualTo("{\"Statement\":[{" + statement.replace('\'', '"') + "}]}");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "'Effect':'Allow','Action':'*','Resource':'*','Principal':'*'",
                "'Effect':'Allow','Action':'GetObject','Resource':'*'",
                "'Effect':'Allow','Action':'s3:*'",
                "'Effect':'Allow','Resource':'*'",
                "'Effect':'Allow','Action':'s3:*','Resource':'bucket/*'",
                "'Effect':'Allow','Action':'s3:*','Resource':'arn:aws:s3:::${s3:unknown}'",
                "'Effect':'Allow','Action':'s3:*','NotAction':'s3:*','Resource':'*'",
                "'Effect':'Allow','Action':'s3:*','Resource':'*','Condition':{'Is':{'a':'b'}}",
            })
    void rejectsInvalidStatement(String statement) {
        String text =
                ("{'Version':'2012-10-17','Statement':[{" + statement + "}]}").replace('\'', '"');
        assertThatThrownBy(() -> IdentityPolicies.check(text))
                .isInstanceOfSatisfying(
                        S3Exception.class,
                        e -> assertThat(e.error()).isEqualTo(S3Error.MALFORMED_POLICY));
    }

    @Test
    void rejectsDenyOfUnknownAdminAction() {
        assertThatThrownBy(
                        () -> IdentityPolicies.check(document("Deny", "admin:PurgeObjects", "*")))
                .hasMessageContaining("unknown action: admin:purgeobjects");
        for (String action : List.of("admin:PurgeObject", "ADMIN:purge*", "*", "ec2:Any")) {
            assertThat(IdentityPolicies.check(document("Deny", action, "*"))).contains(action);
        }
    }

    @Test
    void aPolicyCannotNameASnapshot() {
        String ofSnapshot = document("Deny", "s3:*", PolicyRequest.arn("b--at--s/*"));
        assertThatThrownBy(() -> IdentityPolicies.check(ofSnapshot))
                .hasMessageContaining("cannot name a snapshot");
        String ofKey = document("Deny", "s3:*", PolicyRequest.arn("b/k--at--s"));
        assertThat(IdentityPolicies.check(ofKey)).isEqualTo(ofKey);
    }
}
