package io.cyxcloud.cli.setup;

import io.cyxcloud.server.config.ConfigKey;
import io.cyxcloud.server.config.ConfigLoader;
import io.cyxcloud.server.config.CyxConfig;
import io.cyxcloud.server.json.EventJson;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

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
        Set<String> sections = new HashSet<>();
        for (ConfigKey key : ConfigKey.of(CyxConfig.class)) {
            List<String> names = List.of(key.path().split("\\.", -1));
            int depth = names.size() - 1;
            for (int i = 0; i < depth; i++) {
                if (sections.add(String.join(".", names.subList(0, i + 1)))) {
                    System.out.println("  ".repeat(i) + names.get(i) + ":");
                }
            }
            System.out.printf(
                    "%s# %s; %s; %s%n%1$s%s: %s%n",
                    "  ".repeat(depth),
                    key.doc(),
                    key.expected(),
                    key.environmentVariable(),
                    names.getLast(),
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
