package io.cyxcloud.server.machine.run;

import io.cyxcloud.server.config.ConfigLoader;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/**
 * What the operator has given to {@code cyxcloud server}.
 *
 * @param joinToken a token, {@code @FILE}, or empty
 * @param resume the machine or disk to declare lost, or empty
 * @param environment the process's environment variables
 */
public record MachineOptions(
        ConfigLoader settings,
        List<Path> directories,
        String joinToken,
        String resume,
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
