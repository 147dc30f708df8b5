package io.cyxcloud.e2e.linearizability;

import io.cyxcloud.e2e.linearizability.Call.Create;
import io.cyxcloud.e2e.linearizability.Call.Delete;
import io.cyxcloud.e2e.linearizability.Call.Put;
import io.cyxcloud.e2e.linearizability.Call.Read;
import io.cyxcloud.e2e.linearizability.Call.Replace;
import java.util.OptionalInt;

/** The sequential specification of one key of an object store. */
public final class Register {
    public static final int ABSENT = 0;

    private Register() {}

    /** Returns the key's value after the call. */
    static int after(int value, Call call) {
        return switch (call) {
            case Put put -> put.value();
            case Create create -> value == ABSENT ? create.value() : value;
            case Replace replace -> value == replace.expected() ? replace.value() : value;
            case Delete _ -> ABSENT;
            case Read _ -> value;
        };
    }

    /** Returns the value that the call may write. */
    public static OptionalInt written(Call call) {
        return switch (call) {
            case Put put -> OptionalInt.of(put.value());
            case Create create -> OptionalInt.of(create.value());
            case Replace replace -> OptionalInt.of(replace.value());
            case Delete _, Read _ -> OptionalInt.empty();
        };
    }

    /** Returns whether a result is correct if the key has this value before the call. */
    static boolean isValidResult(int value, Call call, CallResult response) {
        return switch (response) {
            case CallResult.Unknown _ -> true;
            case CallResult.Observed saw -> saw.value() == value;
            case CallResult.Done _ -> isAllowed(value, call);
            case CallResult.Rejected _ -> !isAllowed(value, call);
        };
    }

    private static boolean isAllowed(int value, Call call) {
        return switch (call) {
            case Create _ -> value == ABSENT;
            case Replace replace -> value == replace.expected();
            case Put _, Delete _, Read _ -> true;
        };
    }
}
