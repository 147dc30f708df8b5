package io.cyxcloud.admin.bucket;

import static io.cyxcloud.admin.Accounts.allow;
import static io.cyxcloud.admin.Accounts.member;
import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.admin.Accounts;
import io.cyxcloud.admin.api.Caller;
import io.cyxcloud.s3.policy.core.Action;
import io.cyxcloud.s3.policy.core.BucketAccess.Exposure;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class OfferedActionsTest {
    private static S3Permissions in(Caller caller, String... bucketPolicy) {
        Accounts accounts = new Accounts();
        return accounts.permissions(caller, accounts.create("data", Accounts.ROOT, bucketPolicy));
    }

    private static String statement(String effect, String resource, String more) {
        return "{'Effect':'%s','Action':'s3:*','Resource':'arn:aws:s3:::%s'%s}"
                .formatted(effect, resource, more);
    }

    @ParameterizedTest
    @CsvSource({
        "data/home/*, other, home/, true",
        "data/home/*, other, '', false",
        "data/home/*, other, *, true",
        "data/home/*, other, work/*, false",
        "data/*.jpg, other, a/b/, true",
        "data/*.jpg, other, a/b.txt, false",
        "data/*/in/x-*, other, team/in/, true",
        "data/*/in/x-*, other, team/, false",
        "data/*/in/x-*, other, team/*, true",
        "data/a/only, other, a/, true",
        "data/*, data/a/kept*, a/, true",
        "data/*, data/a/kept*, a/kept, false",
        "data/*, data/a/*, a/*, false"
    })
    void offersAnUploadWhereSomeKeyIsAllowed(
            String allowed, String denied, String key, boolean offered) {
        Caller caller = member(statement("Allow", allowed, ""), statement("Deny", denied, ""));
        assertThat(in(caller).offers(Action.PUT_OBJECT, key)).isEqualTo(offered);
    }

    @ParameterizedTest
    @CsvSource({"s3:ExistingObjectTag/team, true", "s3:VersionId, true", "aws:username, false"})
    void onlyConditionsOnTheObjectOrRequestStayOpen(String key, boolean offered) {
        Caller caller =
                member(
                        statement(
                                "Allow", "*", ",'Condition':{'StringEquals':{'" + key + "':'x'}}"));
        assertThat(in(caller).offers(Action.GET_OBJECT_VERSION, "key")).isEqualTo(offered);
    }

    @ParameterizedTest
    @CsvSource({"*, true", "team-*, true", "free, true", "data, false", "free/*, false"})
    void offersANewBucketOnlyUnderAFreeName(String resource, boolean offered) {
        assertThat(
                        in(member(statement("Allow", resource, "")))
                                .offersInNewBucket(Action.CREATE_BUCKET))
                .isEqualTo(offered);
    }

    @Test
    void theBucketPolicyGrantsAndBindsRoot() {
        String all = ",'Principal':'*'";
        assertThat(in(member(), statement("Allow", "data/*", all)).offers(Action.PUT_OBJECT, ""))
                .isTrue();
        assertThat(
                        in(Caller.operator(), statement("Deny", "data/*", all))
                                .offers(Action.PUT_OBJECT, ""))
                .isFalse();
        assertThat(in(Accounts.tenant(allow("s3:*"))).offers(Action.PUT_OBJECT, "")).isFalse();
    }

    @Test
    void aBucketIsNotCalledPrivateInDoubt() {
        String lan = ",'Principal':'*','Condition':{'IpAddress':{'aws:SourceIp':'192.0.2.0/24'}}";
        assertThat(in(member()).exposure()).isEqualTo(Exposure.PRIVATE);
        assertThat(in(member(), statement("Allow", "data/*", lan)).exposure())
                .isEqualTo(Exposure.CONDITIONAL);
        assertThat(in(member(), "{}").exposure()).isEqualTo(Exposure.UNKNOWN);
        assertThat(in(member(statement("Deny", "data", ""))).exposure())
                .isEqualTo(Exposure.UNKNOWN);
    }
}
