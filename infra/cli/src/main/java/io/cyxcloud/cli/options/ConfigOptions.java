package io.cyxcloud.cli.options;

import io.cyxcloud.runtime.config.ConfigLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that select a command's configuration sources. */
public final class ConfigOptions {
    @Option(
            names = "--config",
            paramLabel = "FILE",
            description = "YAML file; 'cyxcloud config' lists the keys.")
    private @Nullable Path file;

    @Option(
            names = "--set",
            paramLabel = "KEY=VALUE",
            description =
                    "Override a key from the file or the environment, such as gateway.port=9001.")
    private List<String> assignments = new ArrayList<>();

    /** Returns whether the command line has one of these options. */
    boolean isGiven() {
        return file != null || !assignments.isEmpty();
    }

    /**
     * Returns a loader that applies defaults, the file, the environment and --set, in that order. A
     * command may add further overrides.
     */
    public ConfigLoader loader() {
        ConfigLoader loader = new ConfigLoader();
        if (file != null) {
            loader.file(file);
        }
        return loader.environment(System.getenv()).flags(assignments);
    }
}
