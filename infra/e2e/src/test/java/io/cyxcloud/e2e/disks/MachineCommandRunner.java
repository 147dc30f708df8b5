package io.cyxcloud.e2e.disks;

import io.cyxcloud.testkit.cluster.Commands;
import io.cyxcloud.testkit.cluster.TestCluster;
import java.io.StringWriter;
import java.util.ArrayList;
import java.util.List;

/** Runs {@code cyxcloud machine} commands against a test cluster. Not thread-safe. */
final class MachineCommandRunner {
    private final TestCluster cluster;
    private final StringWriter output = new StringWriter();

    MachineCommandRunner(TestCluster cluster) {
        this.cluster = cluster;
    }

    /** Returns the exit status. */
    int machine(String... arguments) {
        output.getBuffer().setLength(0);

        List<String> all = new ArrayList<>(List.of("machine"));
        all.addAll(List.of(arguments));
        all.add(cluster.option());
        return Commands.run(output, all.toArray(String[]::new));
    }

    /** Returns the output of the last command. */
    String output() {
        return output.toString();
    }
}
