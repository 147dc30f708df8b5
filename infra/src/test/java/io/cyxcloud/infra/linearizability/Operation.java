package io.cyxcloud.infra.linearizability;

/**
 * A call and its result.
 * @param client the caller, which makes one call at a time
 * @param startNs time before the call was sent
 * @param endNs time after the response arrived; {@link #NEVER} if the outcome is unknown
 */
public record Operation(int client, long startNs, long endNs, Call call, Answer answer) {
    public static final long NEVER = Long.MAX_VALUE;

    public Operation {
        if (endNs < startNs) {
            throw new IllegalArgumentException("ends at " + endNs + ", before " + startNs);
        }
        if (answer instanceof Answer.Unknown != (endNs == NEVER)) {
            throw new IllegalArgumentException(answer + " at " + endNs);
        }
        if (answer instanceof Answer.Saw && !(call instanceof Call.Read)) {
            throw new IllegalArgumentException(answer + " to " + call);
        }
    }

    boolean isUnknown() {
        return answer instanceof Answer.Unknown;
    }

    /**
 * Returns whether the operation leaves every value unchanged.
 */
    boolean changesNothing() {
        return call instanceof Call.Read || answer instanceof Answer.Refused;
    }

    Operation with(Call otherCall, Answer otherAnswer) {
        return new Operation(client, startNs, endNs, otherCall, otherAnswer);
    }
}
