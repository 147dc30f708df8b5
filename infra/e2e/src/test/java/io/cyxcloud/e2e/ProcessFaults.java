package io.cyxcloud.e2e;

import io.cyxcloud.cli.dev.DevCluster;
import io.cyxcloud.server.roles.RoleKind;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.List;
import java.util.Random;

/** Kills, pauses and restarts a cluster's processes. */
final class ProcessFaults {
    private static final Logger LOG = LoggerFactory.getLogger(ProcessFaults.class);

    private final DevCluster cluster;
    private final Random random;

    ProcessFaults(DevCluster cluster, Random random) {
        this.cluster = cluster;
        this.random = random;
    }

    String anyOf(RoleKind kind) {
        return anyOtherThan("", kind);
    }

    String anyOtherThan(String role, RoleKind kind) {
        List<String> names =
                cluster.names(kind).stream().filter(name -> !name.equals(role)).toList();
        return names.get(random.nextInt(names.size()));
    }

    /** Kills a role with SIGKILL. */
    void kill(String role) throws Exception {
        LOG.info("killing {}", role);
        cluster.stop(role);
    }

    void start(String role) throws Exception {
        cluster.start(role);
    }

    /** Freezes a role's process with SIGSTOP until {@link #resume}. */
    void pause(String role) throws Exception {
        signal(role, "STOP");
    }

    void resume(String role) throws Exception {
        signal(role, "CONT");
    }

    private void signal(String role, String signal) throws Exception {
        LOG.info("SIG{} to {}", signal, role);
        signal(cluster.pid(role), signal);
    }

    /** Sends a signal such as {@code STOP} or {@code CONT} to a process. */
    static void signal(long pid, String signal) throws Exception {
        Process kill = new ProcessBuilder("kill", "-" + signal, String.valueOf(pid)).start();
        if (kill.waitFor() != 0) {
            throw new IllegalStateException("kill -" + signal + " " + pid);
        }
    }
}
