package io.cyxcloud.perf.measure;

import java.net.InetAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Optional;
import java.util.OptionalDouble;

/**
 * Measures the CPU time of the server under test, as the sum over its process trees.
 *
 * @param roots the root process ids; empty if the server is remote or unknown
 * @param note a line for the report that describes the measured processes
 */
public record ServerCpu(List<Long> roots, String note) {
    /**
     * Identifies CyxCloud processes, so that a supervisor is counted together with its children.
     */
    private static final String COMMAND_MARK = "io.cyxcloud.cli";

    public ServerCpu {
        roots = List.copyOf(roots);
    }

    /** Selects the given processes or, if there are none, the one that listens at the endpoint. */
    public static ServerCpu of(List<Long> pids, URI endpoint) {
        if (!ProcessTable.isSupported()) {
            return new ServerCpu(List.of(), "not measured: needs Linux's /proc");
        }
        ProcessTable table = ProcessTable.read();
        if (!pids.isEmpty()) {
            for (long pid : pids) {
                if (!table.contains(pid)) {
                    throw new IllegalArgumentException("process " + pid + " is not running");
                }
            }
            return new ServerCpu(pids, "processes " + pids + " and their children");
        }
        Optional<Long> found =
                isLoopback(endpoint)
                        ? ListeningProcess.onPort(endpoint.getPort())
                                .map(pid -> ListeningProcess.topmost(pid, COMMAND_MARK, table))
                        : Optional.empty();
        return found.map(pid -> new ServerCpu(List.of(pid), "process " + pid + " and its children"))
                .orElseGet(() -> new ServerCpu(List.of(), "not measured: specify --server-pid"));
    }

    /** Returns the CPU seconds so far, or empty if there are no roots or one has exited. */
    public OptionalDouble seconds() {
        if (roots.isEmpty()) {
            return OptionalDouble.empty();
        }
        ProcessTable table = ProcessTable.read();
        return roots.stream().allMatch(table::contains)
                ? OptionalDouble.of(table.cpuSecondsOf(roots))
                : OptionalDouble.empty();
    }

    private static boolean isLoopback(URI endpoint) {
        try {
            return endpoint.getPort() > 0
                    && InetAddress.getByName(endpoint.getHost()).isLoopbackAddress();
        } catch (UnknownHostException e) {
            return false;
        }
    }
}
