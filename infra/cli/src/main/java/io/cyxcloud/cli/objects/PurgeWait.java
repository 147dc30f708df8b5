package io.cyxcloud.cli.objects;

import io.cyxcloud.admin.api.AdminClient;
import io.cyxcloud.admin.api.OutageWait;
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
     * of the wait.
     *
     * @return the exit status
     */
    int await(AdminClient client, PrintWriter progress) throws IOException, InterruptedException {
        long startNs = System.nanoTime();
        PurgeApi.Ticket ticket = PurgeApi.Ticket.NOW;
        String printed = "";
        var outage = new OutageWait(progress::println);
        while (true) {
            PurgeApi.Ticket request = ticket;
            PurgeApi.Completion now =
                    outage.attempt(() -> client.call(PurgeApi.COMPLETION, request)).orElse(null);
            if (now != null) {
                if (now.complete()) {
                    return 0;
                }
                ticket = now.ticket();
                if (!now.waitingFor().equals(printed)) {
                    printed = now.waitingFor();
                    progress.println("waiting for " + printed);
                }
            }
            progress.flush();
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
