package io.cyxcloud.s3.iam;

import io.cyxcloud.s3.policy.core.ConditionKey;
import io.cyxcloud.s3.policy.core.ConditionValues;
import org.jspecify.annotations.Nullable;

/**
 * The identity in a verified web identity token.
 *
 * @param provider the issuer without its scheme, as trust policies name it
 * @param audience the token's accepted audience
 */
record WebIdentity(String provider, String subject, String audience) {
    /** Adds this identity's condition keys to those of the request. */
    ConditionValues values(ConditionValues others) {
        return (key, tag) -> value(key, tag, others);
    }

    private @Nullable String value(ConditionKey key, String tag, ConditionValues others) {
        return switch (key) {
            case IDENTITY_AUDIENCE -> tag.equalsIgnoreCase(provider) ? audience : null;
            case IDENTITY_SUBJECT -> tag.equalsIgnoreCase(provider) ? subject : null;
            default -> others.find(key, tag);
        };
    }
}
