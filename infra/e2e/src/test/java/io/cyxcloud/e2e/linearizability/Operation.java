package io.cyxcloud.e2e.linearizability;

/**
 * A call and its result.
 *
 * @param client the caller, which makes one call at a time
 * @param startNs time before the call was sent
 * @param endNs time after the response arrived; {@link #NEVER} if the outcome is unknown
 */
public record Operation(int client, long startNs, long endNs, Call call, CallResult response) {
    public static final long NEVER = Long.MAX_VALUE;

    public Operation {
        if (endNs < startNs) {
            throw new IllegalArgumentException("ends at " + endNs + ", before " + startNs);
        }
        if (response instanceof CallResult.Unknown != (endNs == NEVER)) {
            throw new IllegalArgumentException(response + " at " + endNs);
        }
        if (response instanceof CallResult.Observed && !(call instanceof Call.Read)) {
            throw new IllegalArgumentException(response + " to " + call);
        }
    }

    boolean isUnknown() {
        return response instanceof CallResult.Unknown;
    }

    /** Returns whether the operation leaves every value unchanged. */
    boolean isReadOnly() {
        return call instanceof Call.Read || response instanceof CallResult.Rejected;
    }

    Operation with(Call otherCall, CallResult otherResponse) {
        return new Operation(client, startNs, endNs, otherCall, otherResponse);
    }
}
