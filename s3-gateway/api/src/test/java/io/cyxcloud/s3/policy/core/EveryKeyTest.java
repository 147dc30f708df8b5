package io.cyxcloud.s3.policy.core;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.s3.policy.core.BucketPolicy.Verdict;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the evaluation of a request that stands for every key with a prefix. */
class EveryKeyTest {
    private static final ConditionValues EVERY_KEY =
            new ConditionValues() {
                @Override
                public @Nullable String find(ConditionKey key, String tag) {
                    return null;
                }

                @Override
                public boolean isOnEveryKey() {
                    return true;
                }
            };

    @ParameterizedTest
    @CsvSource({
        // element, pattern, prefix, whether an Allow applies, whether a Deny applies
        "Resource,    b/*,       '',  true,  true",
        "Resource,    *,         a/,  true,  true",
        "Resource,    b/a*,      a/,  true,  true",
        "Resource,    b/?/*,     a/,  true,  true",
        "Resource,    b/a/k,     a/,  false, true",
        "Resource,    b/a/,      a/,  false, true",
        "Resource,    b/a/*,     '',  false, true",
        "Resource,    b/?,       '',  false, true",
        "Resource,    b/*.key,   a/,  false, true",
        "Resource,    b/a/${*},  a/,  false, true",
        "Resource,    b/${byte}?x/k, éx/, false, true",
        "Resource,    b/a,       a/,  false, false",
        "Resource,    b/c/*,     a/,  false, false",
        "Resource,    b/${*}/*,  a/,  false, false",
        "NotResource, b/a/*,     a/,  false, false",
        "NotResource, b/a/k,     a/,  false, true",
        "NotResource, b/c/*,     a/,  true,  true"
    })
    void anAllowMustCoverAllKeysAndADenyAny(
            String element, String pattern, String prefix, boolean allows, boolean denies) {
        assertThat(verdict("Allow", element, pattern, prefix))
                .isEqualTo(allows ? Verdict.ALLOWED : Verdict.NO_MATCH);
        assertThat(verdict("Deny", element, pattern, prefix))
                .isEqualTo(denies ? Verdict.DENIED : Verdict.NO_MATCH);
    }

    private static Verdict verdict(String effect, String element, String pattern, String prefix) {
        String document =
                "{'Version':'2012-10-17','Statement':{'Effect':'%s','Principal':'*','Action':'s3:GetObject','%s':'%s'}}"
                        .formatted(effect, element, PolicyRequest.arn(pattern))
                        .replace('\'', '"');
        return BucketPolicy.parse(document.getBytes(UTF_8), "b")
                .evaluate(
                        new PolicyRequest(
                                Requester.ANONYMOUS,
                                Action.GET_OBJECT,
                                PolicyRequest.arn("b/" + prefix),
                                EVERY_KEY));
    }
}
