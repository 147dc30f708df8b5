package io.cyxcloud.cli.objects;

import java.time.Duration;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The option that bounds a wait for erasures. */
final class ErasureTimeout {
    @Option(
            names = "--timeout",
            paramLabel = "SECONDS",
            description = "Stop waiting after this time, with exit status 3. Default: no limit.")
    private @Nullable Integer seconds;

    @Nullable Duration value() {
        return seconds == null ? null : Duration.ofSeconds(seconds);
    }
}
