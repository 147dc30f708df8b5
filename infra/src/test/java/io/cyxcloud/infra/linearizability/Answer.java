package io.cyxcloud.infra.linearizability;

/**
 * The result that a client observed for a call.
 */
public sealed interface Answer {
    record Done() implements Answer {}

    /**
 * The call's precondition failed.
 */
    record Refused() implements Answer {}

    /**
 * The value that a read returned, or {@link Register#ABSENT} if the key did not exist.
 */
    record Saw(int value) implements Answer {}

    /**
 * The outcome is unknown: the call may take effect later or never.
 */
    record Unknown() implements Answer {}
}
