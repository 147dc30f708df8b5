package io.cyxcloud.e2e.support;

import io.cyxcloud.server.roles.RoleKind;
import io.cyxcloud.testkit.cluster.SeparateRoles;
import java.util.List;
import java.util.Random;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Kills, pauses and restarts a cluster's processes. */
public final class ProcessFaults {
    private static final Logger LOG = LoggerFactory.getLogger(ProcessFaults.class);

    private final SeparateRoles cluster;
    private final Random random;

    public ProcessFaults(SeparateRoles cluster, Random random) {
        this.cluster = cluster;
        this.random = random;
    }

    public String anyOf(RoleKind kind) {
        return anyOtherThan("", kind);
    }

    public String anyOtherThan(String role, RoleKind kind) {
        List<String> names =
                cluster.names(kind).stream().filter(name -> !name.equals(role)).toList();
        return names.get(random.nextInt(names.size()));
    }

    /** Kills a role with SIGKILL. */
    public void kill(String role) throws Exception {
        LOG.info("killing {}", role);
        cluster.stop(role);
    }

    public void start(String role) throws Exception {
        cluster.start(role);
    }

    /** Freezes a role's process with SIGSTOP until {@link #resume}. */
    public void pause(String role) throws Exception {
        signal(role, "STOP");
    }

    public void resume(String role) throws Exception {
        signal(role, "CONT");
    }

    private void signal(String role, String signal) throws Exception {
        LOG.info("SIG{} to {}", signal, role);
        Shell.signal(signal, cluster.process(role).handle());
    }
}
