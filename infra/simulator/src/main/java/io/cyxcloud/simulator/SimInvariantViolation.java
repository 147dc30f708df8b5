package io.cyxcloud.simulator;

/** Thrown when a simulation violates an invariant. */
final class SimInvariantViolation extends IllegalStateException {
    private static final long serialVersionUID = 1;

    private final SimInvariant check;

    SimInvariantViolation(SimInvariant check, long atMs, String detail) {
        super(check + " at " + atMs + " ms: " + detail);
        this.check = check;
    }

    SimInvariant check() {
        return check;
    }
}
