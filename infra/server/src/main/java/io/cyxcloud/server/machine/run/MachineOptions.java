package io.cyxcloud.server.machine.run;

import io.cyxcloud.server.config.ConfigLoader;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/**
 * What the operator has given to {@code cyxcloud server}.
 *
 * @param joinToken a token, {@code @FILE}, or empty
 * @param resume the machines and disks to declare lost, separated by commas, or empty
 * @param acceptsLoss whether to resume even if they may have acknowledged writes alone
 * @param environment the process's environment variables
 */
public record MachineOptions(
        ConfigLoader settings,
        List<Path> directories,
        String joinToken,
        String resume,
        boolean acceptsLoss,
        Map<String, String> environment) {
    public MachineOptions {
        directories = List.copyOf(directories);
        environment = Map.copyOf(environment);
    }

    /** Omits the secrets. */
    @Override
    public String toString() {
        return "server on " + directories;
    }
}
