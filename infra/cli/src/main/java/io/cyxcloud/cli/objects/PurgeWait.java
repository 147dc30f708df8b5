package io.cyxcloud.cli.objects;

import io.cyxcloud.admin.api.AdminClient;
import io.cyxcloud.admin.api.AdminException;
import io.cyxcloud.admin.purge.PurgeApi;
import java.io.IOException;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Waits for purges, up to an optional timeout. */
final class PurgeWait {
    /** The exit status if the timeout passes first. The purges continue. */
    private static final int TIMED_OUT = 3;

    private static final Duration POLL_EVERY = Duration.ofSeconds(1);

    @Option(
            names = "--timeout",
            paramLabel = "SECONDS",
            description = "Stop waiting after this time, with exit status 3. Default: no limit.")
    private @Nullable Integer seconds;

    /**
     * Waits for the purges and requests for a pass that are pending now, and prints each new cause
     * of the wait. It keeps waiting while the cluster is unavailable.
     *
     * @return the exit status
     */
    int await(AdminClient client, PrintWriter progress) throws IOException, InterruptedException {
        long startNs = System.nanoTime();
        PurgeApi.Ticket ticket = PurgeApi.Ticket.NOW;
        String printed = "";
        while (true) {
            String cause;
            try {
                PurgeApi.Completion now = client.call(PurgeApi.COMPLETION, ticket);
                if (now.complete()) {
                    return 0;
                }
                ticket = now.ticket();
                cause = now.waitingFor();
            } catch (AdminException e) {
                if (e.status() != 503) {
                    throw e;
                }
                cause = "the cluster to respond";
            }
            if (!cause.equals(printed)) {
                progress.println("waiting for " + cause);
                progress.flush();
                printed = cause;
            }
            if (seconds != null
                    && System.nanoTime() - startNs > TimeUnit.SECONDS.toNanos(seconds)) {
                progress.println(
                        "not complete within the timeout; 'cyxcloud purges --wait' continues to wait");
                progress.flush();
                return TIMED_OUT;
            }
            Thread.sleep(POLL_EVERY);
        }
    }
}
