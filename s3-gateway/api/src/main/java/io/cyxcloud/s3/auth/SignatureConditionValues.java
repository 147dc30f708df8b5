package io.cyxcloud.s3.auth;

import io.cyxcloud.s3.auth.core.Authentication;
import io.cyxcloud.s3.auth.core.SigningMethod;
import io.cyxcloud.s3.policy.core.ConditionKey;
import io.cyxcloud.s3.policy.core.ConditionValues;
import org.jspecify.annotations.Nullable;

/**
 * Supplies the condition keys that describe a request's signature.
 *
 * @param nowMs the request time in Unix ms
 */
record SignatureConditionValues(Authentication authentication, long nowMs)
        implements ConditionValues {
    @Override
    public @Nullable String find(ConditionKey key, String tag) {
        if (!(authentication instanceof Authentication.Signed signed)) {
            return null;
        }
        SigningMethod method = signed.method();
        Long signedAtMs = method.signedAtMs();
        return switch (key) {
            case AUTH_TYPE -> method.location().text();
            case SIGNATURE_VERSION -> method.version().text();
            case SIGNATURE_AGE ->
                    signedAtMs == null ? null : Long.toString(Math.max(0, nowMs - signedAtMs));
            case CONTENT_SHA256 -> signed.signedPayload().headerValue();
            default -> null;
        };
    }

    /**
     * A Version 2 URL does not state when it was signed, and must not escape a limit on its age.
     */
    @Override
    public boolean isUnknown(ConditionKey key) {
        return key == ConditionKey.SIGNATURE_AGE
                && authentication instanceof Authentication.Signed signed
                && signed.method().signedAtMs() == null;
    }
}
