package io.cyxcloud.admin.minio;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.cyxcloud.admin.Accounts;
import io.cyxcloud.admin.api.Caller;
import io.cyxcloud.jobs.migration.core.MinioCaller;
import io.cyxcloud.jobs.migration.core.MinioPolicy;
import io.cyxcloud.s3.policy.core.IdentityPolicies;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class StoredDocumentsTest {
    private static final String READ =
            "'Effect':'Allow','Action':'s3:GetObject','Resource':'arn:aws:s3:::b/*'";

    private static JsonNode policy(String statement) {
        return StoredDocuments.parse(
                ("{'Version':'2012-10-17','Statement':[{" + statement + "}]}").replace('\'', '"'));
    }

    private static Caller holder(JsonNode... policies) {
        return Accounts.member(
                Stream.of(policies)
                        .map(one ->
                                IdentityPolicies.check(StoredDocuments.ofPolicy(one).document()))
                        .flatMap(document ->
                                MinioPolicy.elements(
                                        StoredDocuments.parse(document).path("Statement"))
                                        .stream())
                        .map(JsonNode::toString)
                        .toArray(String[]::new));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                READ + ",'Conditions':{'Bool':{'aws:SecureTransport':'true'}}",
                READ + ",'Condition':{'StringEqual':{'aws:Referer':'x'}}",
                READ + ",'Condition':{'StringEquals':{'aws:principaltype':'User'}}",
                READ + ",'Condition':{'StringEquals':{'jwt:groups':'x'}}",
                READ + ",'Condition':{'StringEquals':{'s3:ExistingObjectTag/a':'b'}}",
                "'Effect':'Allow','Action':'s3:GetObjectVersionAttributes','Resource':'*'",
                "'Effect':'Allow','Action':'admin:DisableUser'",
                "'Effect':'Allow','Action':'admin:CreateUser'",
                "'Effect':'Allow','Action':'admin:DeleteUser'",
                "'Effect':'Allow','Action':'s3:GetObject'",
                "'Effect':'Allow','Action':'s3:GetObject','Resource':[]",
                "'Effect':'Allow','Action':'s3:GetObject','Resource':'arn:aws:s3:::b/${jwt:sub}'",
                "'Effect':'Deny','Action':'s3:getobject','Resource':'*'",
                "'Effect':'Deny','Action':'s3:GetObject','Resource':'arn:aws:s3::b/*'"
            })
    void rejectsAPolicyThatWouldChangeItsMeaning(String statement) {
        assertThatThrownBy(() -> StoredDocuments.ofPolicy(policy(statement)))
                .isInstanceOfSatisfying(
                        RuntimeException.class,
                        e ->
                                assertThat(MinioException.of(e).reply("", "").status())
                                        .isEqualTo(400));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                READ + ",'Sid':'','Principal':{'AWS':['*']},'Condition':{}",
                READ + ",'Condition':{'IpAddress':{'aws:SourceIp':['10.0.0.0/8']}}",
                "'Effect':'Allow','Action':'*','Resource':'*'",
                "'Effect':'Allow','Action':'admin:Prometheus'",
                "'Effect':'Allow','Action':['admin:DisableUser','admin:EnableUser']",
                "'Effect':'Allow','Action':['admin:CreateUser','admin:CreateServiceAccount']",
                "'Effect':'Allow','Action':'s3:*','Resource':'arn:aws:s3:::app-*'",
                "'Effect':'Allow','Action':['s3:Get*','s3:List*'],'Resource':'*'",
                "'Effect':'Deny','Action':['s3:GetObject','s3:ListBucket'],'Resource':'*'",
                "'Effect':'Deny','Action':'s3:PutObject','Resource':'*','Condition':{'Null':{'s3:x-amz-server-side-encryption':'true'}}",
                "'Effect':'Allow','Action':'s3:ListBucket','Resource':'arn:aws:s3:::b','Condition':{'StringLike':{'s3:prefix':'${aws:username}/*'}}"
            })
    void showsAPolicyAsItWasSent(String statement) {
        var stored = StoredDocuments.ofPolicy(policy(statement));
        assertThat(IdentityPolicies.check(stored.document())).doesNotContain("\"Id\"");
        assertThat(StoredDocuments.shown(List.of(stored))).isEqualTo(policy(statement));
    }

    @Test
    void adminActionsAreTranslatedInAllowAndDeny() {
        Caller admin =
                holder(
                        MinioPolicies.builtIn("consoleAdmin"),
                        policy("'Effect':'Deny','Action':'admin:DeleteUser'"));
        List<String> actions =
                List.of(
                        "admin:GetStatus",
                        "iam:CreateUser",
                        "iam:DeleteUser",
                        "admin:CreateJoinToken");
        assertThat(actions)
                .filteredOn(one -> admin.isAllowed(one, "*"))
                .containsExactly("admin:GetStatus", "iam:CreateUser");
        assertThat(actions)
                .filteredOn(one -> holder(MinioPolicies.builtIn("diagnostics")).isAllowed(one, "*"))
                .containsExactly("admin:GetStatus");
        assertThat(actions)
                .noneMatch(one -> holder(MinioPolicies.builtIn("readwrite")).isAllowed(one, "*"));
    }

    @Test
    void onlyABlankKeyPolicyInherits() {
        assertThat(
                        List.of(
                                "{}",
                                "{\"Version\":\"2012-10-17\",\"Statement\":[]}",
                                policy(READ).toString()))
                .filteredOn(text ->
                        StoredDocuments.inherits(
                                StoredDocuments.ofKey(
                                                StoredDocuments.parse(text),
                                                MinioCaller.KEY_OF_USER)
                                        .document()))
                .containsExactly("{}");
    }

    @Test
    void ignoresASourceThatDiffersFromTheDocument() {
        JsonNode all = policy("'Effect':'Allow','Action':'*','Resource':'*'");
        for (String source :
                List.of(policy(READ).toString(), policy("").toString(), "{}", "[]", "x")) {
            var stored = new StoredDocuments.Stored(all.toString(), source);
            assertThat(StoredDocuments.shown(List.of(stored))).isEqualTo(all);
        }
    }
}
