package io.cyxcloud.e2e.nodes;

import io.cyxcloud.cli.CyxCloud;
import io.cyxcloud.testkit.cluster.TestCluster;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine;

/** Runs {@code cyxcloud node} commands against a test cluster. Not thread-safe. */
final class NodeCommandRunner {
    private final TestCluster cluster;
    private final StringWriter output = new StringWriter();

    NodeCommandRunner(TestCluster cluster) {
        this.cluster = cluster;
    }

    /** Returns the exit status. */
    int node(String... arguments) {
        output.getBuffer().setLength(0);
        CommandLine line = CyxCloud.commandLineFor("node");
        line.setOut(new PrintWriter(output, true));
        line.setErr(new PrintWriter(output, true));
        List<String> all = new ArrayList<>(List.of("node"));
        all.addAll(List.of(arguments));
        all.add(cluster.option());
        return line.execute(all.toArray(String[]::new));
    }

    /** Returns the output of the last command. */
    String output() {
        return output.toString();
    }
}
