package io.cyxcloud.s3.policy.core;

import org.jspecify.annotations.Nullable;

/** Supplies the condition key values of one request. */
@FunctionalInterface
public interface ConditionValues {
    /**
     * Returns the value of a key, or null if the request has none.
     *
     * @param tag the tag key or issuer for a parameterized condition key, otherwise empty
     */
    @Nullable String find(ConditionKey key, String tag);

    /**
     * Returns whether the key is evaluated at another time: with the earlier request that this one
     * continues, or after the object lookup.
     */
    default boolean isEvaluatedElsewhere(ConditionKey key) {
        return false;
    }

    /**
     * Returns whether the request has a value that is not yet known, for example because it is in
     * the body.
     */
    default boolean isUnknown(ConditionKey key) {
        return false;
    }
}
