package io.cyxcloud.e2e.linearizability;

/** The result that a client observed for a call. */
public sealed interface CallResult {
    record Done() implements CallResult {}

    /** The call's precondition failed. */
    record Rejected() implements CallResult {}

    /** The value that a read returned, or {@link Register#ABSENT} if the key did not exist. */
    record Observed(int value) implements CallResult {}

    /** The outcome is unknown: the call may take effect later or never. */
    record Unknown() implements CallResult {}
}
