package io.cyxcloud.s3.policy.core;

import java.util.List;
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

    /** Like {@link #find}, but also for a key that has several values. Empty if it has none. */
    default List<String> findAll(ConditionKey key, String tag) {
        String value = find(key, tag);
        return value == null ? List.of() : List.of(value);
    }

    /**
     * Returns whether the key is evaluated at another time: with the earlier request that this one
     * continues, after the object lookup, or after the request document is read.
     */
    default boolean isEvaluatedElsewhere(ConditionKey key) {
        return false;
    }

    /**
     * Returns whether the request has a value that is not yet known, for example because it is on
     * the source of a copy.
     */
    default boolean isUnknown(ConditionKey key) {
        return false;
    }

    /**
     * Returns whether the request's resource is a prefix that stands for every key with it. An
     * Allow then applies only if it covers them all, and a Deny if it may cover any.
     */
    default boolean isOnEveryKey() {
        return false;
    }
}
