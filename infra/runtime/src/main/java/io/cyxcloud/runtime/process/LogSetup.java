package io.cyxcloud.runtime.process;

import io.cyxcloud.runtime.error.OperatorException;
import java.io.IOException;
import java.nio.file.Path;

/**
 * Selects the log destination. Call it before the first logger is created. It only sets system
 * properties for logback and must not use a logger itself.
 */
public final class LogSetup {
    private static final String CONFIGURATION = "logback.configurationFile";
    static final String FILE = "cyxcloud.log";

    /** Set this variable to {@code json} to log one JSON object per line. */
    private static final String FORMAT = "CYXCLOUD_LOGS_FORMAT";

    private LogSetup() {}

    /**
     * Logs to a rolling file, keeping at most three files of 10 MiB.
     *
     * @throws OperatorException if its directory cannot be created, or is not trusted
     */
    public static void toFile(Path file) {
        if (System.getProperty(CONFIGURATION) == null) {
            createDirectory(file);
            System.setProperty(CONFIGURATION, configuration("file"));
            System.setProperty(FILE, file.toString());
        }
    }

    /** Creates the log directory durably. Logback would create it without a sync. */
    private static void createDirectory(Path file) {
        try {
            FileOwners.createTrustedParents(file);
        } catch (IOException e) {
            throw new OperatorException(
                    "cannot write the log file %s: %s"
                            .formatted(file, OperatorException.describe(e)),
                    e);
        }
    }

    /** Logs to standard error, for a role that runs under a supervisor. */
    public static void toConsole() {
        if (System.getProperty(CONFIGURATION) == null) {
            System.setProperty(CONFIGURATION, configuration("console"));
        }
    }

    /** Returns whether logs are JSON, in which case they include structured fields. */
    public static boolean isJson() {
        return "json".equals(System.getenv(FORMAT));
    }

    static String configuration(String target) {
        return "io/cyxcloud/runtime/logback-" + target + (isJson() ? "-json.xml" : ".xml");
    }
}
