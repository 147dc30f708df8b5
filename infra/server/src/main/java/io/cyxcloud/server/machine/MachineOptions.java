package io.cyxcloud.server.machine;

import io.cyxcloud.machine.core.PortBlock;
import io.cyxcloud.runtime.config.ConfigLoader;
import io.cyxcloud.runtime.error.OperatorException;
import io.cyxcloud.runtime.process.DirectoryTree;
import java.io.IOException;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * What the operator has given to {@code cyxcloud server}.
 *
 * @param directories the disks for shards
 * @param metadataDirectories the disks that are preferred for the log and state, and hold no shards
 * @param joinToken a token, {@code @FILE}, {@code peers}, or empty
 * @param resume the machines and disks to declare lost, separated by commas, or empty
 * @param acceptsLoss whether to resume even if they may have acknowledged writes alone
 * @param environment the process's environment variables
 */
public record MachineOptions(
        ConfigLoader settings,
        List<Path> directories,
        List<Path> metadataDirectories,
        String joinToken,
        String resume,
        boolean acceptsLoss,
        Map<String, String> environment) {
    public MachineOptions {
        directories = List.copyOf(directories);
        metadataDirectories = List.copyOf(metadataDirectories);
        environment = Map.copyOf(environment);
        directories.forEach(DirectoryTree::requireUsableName);
        metadataDirectories.forEach(DirectoryTree::requireUsableName);
    }

    /** Returns the options of a machine that joins no cluster, in this process's environment. */
    public static MachineOptions of(ConfigLoader settings, List<Path> directories) {
        return new MachineOptions(settings, directories, List.of(), "", "", false, System.getenv());
    }

    /**
     * Returns the subdirectories d1, d2 and so on, to be used as disks.
     *
     * @throws OperatorException if a machine cannot have this many
     */
    public static List<Path> disksIn(Path parent, int count) {
        if (count < 1 || count > PortBlock.DISKS_MAX) {
            throw new OperatorException("--disks: expected 1 to " + PortBlock.DISKS_MAX);
        }
        return IntStream.rangeClosed(1, count).mapToObj(i -> parent.resolve("d" + i)).toList();
    }

    /** Changes the settings so that a machine runs on loopback, next to any others. */
    public static ConfigLoader onFreePort(ConfigLoader settings) throws IOException {
        return settings.flags(
                List.of(
                        "machine.address=127.0.0.1",
                        "gateway.port=" + freePort(),
                        "machine.port=0",
                        "console.port=0",
                        "metrics.port=0"));
    }

    /** Returns a port on which nothing listens now. */
    public static int freePort() throws IOException {
        try (ServerSocket probe = new ServerSocket(0)) {
            return probe.getLocalPort();
        }
    }

    /** Omits the secrets. */
    @Override
    public String toString() {
        return "server on " + directories;
    }
}
