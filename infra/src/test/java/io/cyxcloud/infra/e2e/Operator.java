package io.cyxcloud.infra.e2e;

import io.cyxcloud.infra.CyxCloud;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine;

/**
 * Runs {@code cyxcloud node} commands against a test cluster. Not thread-safe.
 */
final class Operator {
    private final TestCluster cluster;
    private final StringWriter said = new StringWriter();

    Operator(TestCluster cluster) {
        this.cluster = cluster;
    }

    /** Returns the exit status. */
    int node(String... arguments) {
        said.getBuffer().setLength(0);
        CommandLine line = CyxCloud.commandLine();
        line.setOut(new PrintWriter(said, true));
        line.setErr(new PrintWriter(said, true));
        List<String> all = new ArrayList<>(List.of("node"));
        all.addAll(List.of(arguments));
        all.add("--bootstrap");
        all.add("127.0.0.1:" + cluster.roles().ports().broker());
        return line.execute(all.toArray(String[]::new));
    }

    /**
 * Returns the output of the last command.
 */
    String said() {
        return said.toString();
    }
}
