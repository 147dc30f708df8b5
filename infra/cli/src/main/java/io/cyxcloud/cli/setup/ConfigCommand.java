package io.cyxcloud.cli.setup;

import io.cyxcloud.server.config.ConfigKey;
import io.cyxcloud.server.config.ConfigLoader;
import io.cyxcloud.server.config.CyxConfig;
import io.cyxcloud.server.json.EventJson;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.nio.file.Path;

/** Documents the configuration keys and validates configuration files. */
@Command(name = "config", description = "Explain the configuration keys, or check a file.")
public final class ConfigCommand {
    @Command(
            name = "explain",
            description = "List every key with its default and description, as YAML.")
    int explain(
            @Option(names = "--json", description = "Print one JSON object per line.")
                    boolean json) {
        if (json) {
            System.out.print(EventJson.lines(ConfigKey.of(CyxConfig.class)));
            return 0;
        }
        String section = "";
        for (ConfigKey key : ConfigKey.of(CyxConfig.class)) {
            int dot = key.path().indexOf('.');
            if (!key.path().substring(0, dot).equals(section)) {
                section = key.path().substring(0, dot);
                System.out.println(section + ":");
            }
            System.out.printf(
                    "  # %s; %s; %s%n  %s: %s%n",
                    key.doc(),
                    key.expected(),
                    key.environmentVariable(),
                    key.path().substring(dot + 1),
                    key.defaultValue().isEmpty() && key.expected().equals("text")
                            ? "''"
                            : key.defaultValue());
        }
        return 0;
    }

    @Command(name = "check", description = "Validate a configuration file.")
    int check(@Parameters(paramLabel = "FILE") Path file) {
        new ConfigLoader().file(file).load();
        System.out.println(file + " is valid");
        return 0;
    }
}
