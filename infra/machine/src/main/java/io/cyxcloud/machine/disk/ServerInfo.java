package io.cyxcloud.machine.disk;

import com.fasterxml.jackson.databind.JsonNode;
import io.cyxcloud.machine.core.MachineIdentity;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/**
 * Describes a running server to the commands on its machine.
 *
 * @param startedAtMs the process's start time, which distinguishes it from a later one with the
 *     same pid; 0 if unknown
 * @param localAddress the IP address at which this machine reaches the server
 * @param endpoint the S3 endpoint's URL on this machine
 * @param publicEndpoint the S3 endpoint's URL for links
 * @param certificate the absolute path of the endpoint's TLS certificate, or empty
 * @param console the console's URL for other machines
 * @param localConsole the console's URL on this machine
 * @param database the JDBC URL of its projection, or empty
 * @param topicPrefix its {@code kafka.topicPrefix}
 * @param directories the absolute paths of its disks
 */
public record ServerInfo(
        MachineIdentity machine,
        long pid,
        long startedAtMs,
        String localAddress,
        String endpoint,
        String publicEndpoint,
        String certificate,
        String console,
        String localConsole,
        String database,
        String topicPrefix,
        List<String> directories) {
    /** Start times derive from the boot time, which moves when the clock is adjusted. */
    private static final long START_TOLERANCE_MS = 60_000;

    public ServerInfo {
        directories = List.copyOf(directories);
    }

    /** Describes this process. */
    public static ServerInfo ofThisProcess(
            MachineIdentity machine,
            String localAddress,
            String endpoint,
            String publicEndpoint,
            String certificate,
            String console,
            String localConsole,
            String database,
            String topicPrefix,
            List<String> directories) {
        ProcessHandle self = ProcessHandle.current();
        return new ServerInfo(
                machine,
                self.pid(),
                startedAtMs(self),
                localAddress,
                endpoint,
                publicEndpoint,
                certificate,
                console,
                localConsole,
                database,
                topicPrefix,
                directories);
    }

    /** Returns whether the process still runs. A zombie has a pid, but no command line. */
    public boolean runs() {
        return ProcessHandle.of(pid)
                .filter(found -> Math.abs(startedAtMs(found) - startedAtMs) < START_TOLERANCE_MS)
                .flatMap(found -> found.info().commandLine())
                .isPresent();
    }

    /** Throws {@link IllegalArgumentException} if a field is missing or invalid. */
    static ServerInfo fromJson(JsonNode fields) {
        List<String> directories = new ArrayList<>();
        for (JsonNode directory : fields.required("directories")) {
            directories.add(directory.asText());
        }
        return new ServerInfo(
                DiskLabel.machineIn(fields),
                fields.required("pid").asLong(),
                fields.required("startedAtMs").asLong(),
                fields.required("localAddress").asText(),
                fields.required("endpoint").asText(),
                fields.path("publicEndpoint").asText(fields.required("endpoint").asText()),
                fields.path("certificate").asText(),
                fields.path("console").asText(),
                fields.path("localConsole").asText(),
                fields.path("database").asText(),
                fields.path("topicPrefix").asText(),
                directories);
    }

    private static long startedAtMs(ProcessHandle process) {
        return process.info().startInstant().map(Instant::toEpochMilli).orElse(0L);
    }
}
