package io.cyxcloud.cli.help;

import io.cyxcloud.server.json.EventJson;
import java.util.concurrent.Callable;
import org.apache.kafka.common.utils.AppInfoParser;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Prints the versions of CyxCloud, Kafka and Java. */
@Command(name = "version", description = "Print the versions of CyxCloud, Kafka and Java.")
public final class VersionCommand implements Callable<Integer> {
    private record Versions(String cyxcloud, String kafka, String java) {}

    @Option(names = "--json", description = "Print a JSON object.")
    private boolean json;

    @Override
    public Integer call() {
        String packaged = VersionCommand.class.getPackage().getImplementationVersion();
        Versions versions =
                new Versions(
                        packaged == null ? "(not packaged)" : packaged,
                        AppInfoParser.getVersion(),
                        Runtime.version().toString());
        System.out.println(
                json
                        ? EventJson.render(versions)
                        : "cyxcloud %s, Kafka %s, Java %s"
                                .formatted(versions.cyxcloud, versions.kafka, versions.java));
        return 0;
    }
}
