package io.cyxcloud.s3.http;

import java.util.function.BooleanSupplier;

/**
 * The sources of the responses that the S3 port gives to health checks and browsers.
 *
 * @param isAlive whether the process can continue without a restart; thread-safe, may block briefly
 * @param isReadable whether the metadata responds; thread-safe, may block
 * @param isReady whether a default PUT would succeed; thread-safe, may block briefly
 * @param console the console's URL, or its port on the request's host; empty for no redirect
 */
public record Probes(
        BooleanSupplier isAlive,
        BooleanSupplier isReadable,
        BooleanSupplier isReady,
        String console) {
    /** For a gateway without health checks or a console. */
    public static final Probes NONE = new Probes(() -> true, () -> true, () -> true, "");

    public Probes {
        if (!console.matches("|[1-9][0-9]{0,4}|https?://[!-~]+")) {
            throw new IllegalArgumentException(
                    "expected a port or an http:// or https:// URL, but got '" + console + "'");
        }
    }
}
