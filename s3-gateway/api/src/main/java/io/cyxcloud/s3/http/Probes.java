package io.cyxcloud.s3.http;

import io.cyxcloud.events.net.HttpUrl;
import java.util.concurrent.CompletableFuture;

/**
 * The sources of the responses that the S3 port gives to health checks and browsers.
 *
 * @param isAlive whether the process can continue without a restart
 * @param isReadable whether the metadata responds
 * @param isReady whether a default PUT would succeed
 * @param console the console's URL, or its port on the request's host; empty for no redirect
 */
public record Probes(Probe isAlive, Probe isReadable, Probe isReady, String console) {
    /**
     * Leads admin commands to the console. It cannot be a bucket's path, because of the underscore.
     */
    public static final String ADMIN_PATH = "/_cyx/admin";

    /** One health check. Thread-safe. */
    public interface Probe {
        Probe PASSING = () -> CompletableFuture.completedFuture(true);

        /**
         * Starts the check without blocking. The result arrives in bounded time and never fails.
         */
        CompletableFuture<Boolean> passes();
    }

    /** For a gateway without health checks or a console. */
    public static final Probes NONE = new Probes(Probe.PASSING, Probe.PASSING, Probe.PASSING, "");

    public Probes {
        console = validConsole(console);
    }

    /** Returns its argument, or throws {@link IllegalArgumentException} if it is no console. */
    public static String validConsole(String console) {
        String url = console.matches("[1-9][0-9]*") ? "http://localhost:" + console : console;
        if (!console.isEmpty() && (!url.matches("[!-~]+") || HttpUrl.parse(url).isEmpty())) {
            throw new IllegalArgumentException(
                    "expected a port or an http:// or https:// URL, but got '" + console + "'");
        }
        return console;
    }
}
