package io.cyxcloud.infra.process;

import io.cyxcloud.events.file.DurableFiles;
import java.io.IOException;
import java.nio.file.Path;

/**
 * Says where logs go. Has to be called before the first logger is made, which is why it sets
 * properties that logback reads and knows no logger itself.
 */
public final class LogSetup {
    private static final String CONFIGURATION = "logback.configurationFile";
    private static final String FILE = "cyxcloud.log";

    /** {@code json} for a JSON object a line. */
    private static final String FORMAT = "CYXCLOUD_LOG_FORMAT";

    private LogSetup() {}

    /** To a file that rolls over, three files of 10 MiB at most. */
    public static void toFile(Path file) {
        if (System.getProperty(CONFIGURATION) == null) {
            System.setProperty(CONFIGURATION, configuration("file"));
            System.setProperty(FILE, file.toString());
            createDirectory(file);
        }
    }

    /** Logback would create it without a sync, and with it the data directory of `dev`. */
    private static void createDirectory(Path file) {
        try {
            DurableFiles.createParents(file);
        } catch (IOException e) {
            // the role reports an unusable data directory, and logback an unusable log file
        }
    }

    /** To standard error, for a role that something else watches over. */
    public static void toConsole() {
        if (System.getProperty(CONFIGURATION) == null) {
            System.setProperty(CONFIGURATION, configuration("console"));
        }
    }

    /** Whether somebody reads what lines say beside their text. */
    public static boolean isJson() {
        return "json".equals(System.getenv(FORMAT));
    }

    private static String configuration(String target) {
        return "io/cyxcloud/infra/logback-" + target + (isJson() ? "-json.xml" : ".xml");
    }
}
