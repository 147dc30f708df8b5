package io.cyxcloud.s3.policy.core;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cyxcloud.s3.policy.core.BucketPolicy.Verdict;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class InheritedDenialsTest {
    private static final String ALLOW =
            "{'Effect':'Allow','Principal':'*','Action':'s3:*','Resource':'arn:aws:s3:::*'}";

    @ParameterizedTest
    @CsvSource({
        "Resource, photos",
        "Resource, photos/*",
        "Resource, photos/secret",
        "Resource, photos/${aws:username}/*",
        "Resource, *",
        "Resource, */secret",
        "Resource, photos*",
        "Resource, ph*s/secret",
        "Resource, p?otos?secret",
        "Resource, *o*t",
        "NotResource, photos/open",
        "NotResource, *s/secret",
        "NotResource, test/*",
        "NotResource, other"
    })
    void aForkDeniesWhatItsSourceDeniesAndAllowsNothing(String element, String pattern) {
        String source = policy(ALLOW + "," + deny(element, pattern));
        String fork = InheritedDenials.of(source, "photos", "test").orElseThrow();
        for (String key : List.of("", "/secret", "/open", "/as/secret", "/bob/k", "/photos")) {
            assertThat(verdict(fork, "test", key))
                    .as("%s in %s", key, fork)
                    .isEqualTo(
                            verdict(source, "photos", key) == Verdict.DENIED
                                    ? Verdict.DENIED
                                    : Verdict.NO_MATCH);
        }
    }

    @Test
    void aPolicyWithoutADenyLeavesNone() {
        assertThat(InheritedDenials.of(policy(ALLOW), "photos", "test")).isEmpty();
    }

    @Test
    void aVariableInTheBucketNameCannotBeRenamed() {
        String source = policy(deny("Resource", "${aws:username}/*"));
        assertThatThrownBy(() -> InheritedDenials.of(source, "photos", "test"))
                .hasMessageContaining("variable in its bucket name");
    }

    private static String deny(String element, String pattern) {
        return "{'Effect':'Deny','Principal':'*','Action':'s3:*','%s':'%s'}"
                .formatted(element, PolicyRequest.arn(pattern));
    }

    private static String policy(String statements) {
        return ("{'Version':'2012-10-17','Statement':[" + statements + "]}").replace('\'', '"');
    }

    private static Verdict verdict(String document, String bucket, String key) {
        return BucketPolicy.parse(document.getBytes(UTF_8), bucket)
                .evaluate(
                        new PolicyRequest(
                                Requester.ANONYMOUS,
                                key.isEmpty() ? Action.LIST_BUCKET : Action.GET_OBJECT,
                                PolicyRequest.arn(bucket + key),
                                (name, _) -> name == ConditionKey.USER_NAME ? "bob" : null));
    }
}
