package io.cyxcloud.shardstore.engine;

/**
 * Simulates a power failure. Production code never catches it. Has no stack trace because it is
 * thrown very often.
 */
final class PowerCut extends Error {
    private static final long serialVersionUID = 1L;

    PowerCut() {
        super("power cut", null, false, false);
    }
}
