package io.cyxcloud.runtime.process;

import java.io.File;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Has the launcher turn the classes that this process loaded into a CDS archive for later starts.
 * The launcher records them only while it has no archive; otherwise these methods do nothing. An
 * archive affects only speed, so failures are ignored. Thread-safe.
 */
public final class ClassArchive {
    /** The path of the class list that the JVM is writing. */
    private static final String LIST = "cyxcloud.classList";

    /** The launcher's command, which determines the JVM options. */
    private static final String COMMAND = "cyxcloud.classListCommand";

    /** Lets the list include the classes of the first requests. */
    private static final Duration DELAY = Duration.ofSeconds(10);

    private static final AtomicBoolean REQUESTED = new AtomicBoolean();

    private static volatile boolean ready;

    private ClassArchive() {}

    /** Creates the archive of a server, in the background. */
    public static void onReady() {
        ready = true;
        if (System.getProperty(LIST) != null) {
            CompletableFuture.delayedExecutor(DELAY.toSeconds(), TimeUnit.SECONDS)
                    .execute(() -> finish(true, "now"));
        }
    }

    /** Creates the archive after this process has exited. A failed run is not representative. */
    public static void onExit(boolean succeeded) {
        boolean isComplete = succeeded && (ready || !"server".equals(System.getProperty(COMMAND)));
        finish(isComplete, String.valueOf(ProcessHandle.current().pid()));
    }

    private static void finish(boolean succeeded, String after) {
        String list = System.getProperty(LIST);
        if (list == null || REQUESTED.getAndSet(true)) {
            return;
        }
        try {
            if (!succeeded) {
                Files.deleteIfExists(Path.of(list));
                return;
            }
            String launcher = Path.of(System.getProperty("cyxcloud.home"), "cyxcloud").toString();
            var _ =
                    new ProcessBuilder(
                                    launcher,
                                    "--archive",
                                    list,
                                    after,
                                    System.getProperty(COMMAND, ""))
                            .redirectInput(new File("/dev/null"))
                            .redirectOutput(Redirect.DISCARD)
                            .redirectError(Redirect.DISCARD)
                            .start();
        } catch (IOException e) {
            // The next start records the classes again.
        }
    }
}
