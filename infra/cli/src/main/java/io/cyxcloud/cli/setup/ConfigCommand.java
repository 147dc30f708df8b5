package io.cyxcloud.cli.setup;

import io.cyxcloud.cli.options.Terminal;
import io.cyxcloud.runtime.config.ConfigKey;
import io.cyxcloud.runtime.config.ConfigLoader;
import io.cyxcloud.runtime.config.CyxConfig;
import io.cyxcloud.runtime.json.EventJson;
import io.cyxcloud.server.machine.ServerSettings;
import io.cyxcloud.server.roles.RoleKind;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Documents the configuration keys and validates configuration files. */
@Command(name = "config", description = "List every setting as YAML, or check a file.")
@SuppressWarnings("NullAway.Init") // picocli sets the field
public final class ConfigCommand implements Callable<Integer> {
    @Spec private CommandSpec spec;

    @Option(
            names = "--check",
            paramLabel = "FILE",
            description =
                    "Check a server's settings, but not the files, hosts and ports that they name.")
    private @Nullable Path file;

    @Option(
            names = "--role",
            paramLabel = "ROLE",
            description = "With --check: check the settings of this separate role instead.")
    private @Nullable RoleKind role;

    @Option(names = "--json", description = "Print one JSON object per line.")
    private boolean json;

    @Override
    public Integer call() {
        Terminal.requireAlone(spec, "--json", "--check", "--role");
        if (role != null && file == null) {
            throw new ParameterException(spec.commandLine(), "--role needs --check");
        }
        if (file != null) {
            ConfigLoader settings = new ConfigLoader().file(file);
            if (role == null) {
                var _ = ServerSettings.check(settings);
            } else {
                RoleKind.check(List.of(role), settings.load());
            }
            Terminal.print(
                    spec,
                    "%s has valid settings for %s"
                            .formatted(
                                    file,
                                    role == null ? "a server" : "the role " + role.command()));
            return 0;
        }
        if (json) {
            System.out.print(EventJson.lines(ConfigKey.publicOf(CyxConfig.class)));
            return 0;
        }
        Set<String> sections = new HashSet<>();
        for (ConfigKey key : ConfigKey.publicOf(CyxConfig.class)) {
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
}
