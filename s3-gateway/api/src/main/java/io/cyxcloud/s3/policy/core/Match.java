package io.cyxcloud.s3.policy.core;

import java.util.function.Function;

/** Whether a part of a statement applies to a request. */
enum Match {
    YES,
    NO,
    /** A value is unknown or cannot be compared. It fails closed: only a Deny applies. */
    UNKNOWN,
    /** A value is evaluated at another time, which decides. Until then only an Allow applies. */
    DEFERRED;

    static Match of(boolean matches) {
        return matches ? YES : NO;
    }

    Match negatedIf(boolean negated) {
        return negated && (this == YES || this == NO) ? of(this == NO) : this;
    }

    /** Returns whether the part applies, in an Allow or in a Deny statement. */
    boolean applies(boolean allow) {
        return switch (this) {
            case YES -> true;
            case NO -> false;
            case UNKNOWN -> !allow;
            case DEFERRED -> allow;
        };
    }

    /** Returns the disjunction of the results. It stops at the first that matches. */
    static <T> Match any(Iterable<T> items, Function<T, Match> test) {
        Match result = NO;
        for (T item : items) {
            Match match = test.apply(item);
            if (match == YES) {
                return YES;
            }
            if (match != NO && result != UNKNOWN) {
                result = match;
            }
        }
        return result;
    }
}
