package io.cyxcloud.cli.help;

import io.cyxcloud.events.codec.Announcement;
import io.cyxcloud.runtime.json.EventJson;
import java.util.concurrent.Callable;
import org.apache.kafka.common.utils.AppInfoParser;
import picocli.CommandLine.Command;
import picocli.CommandLine.IVersionProvider;
import picocli.CommandLine.Option;

/** Prints the versions of CyxCloud, Kafka and Java. */
@Command(name = "version", description = "Print the versions of CyxCloud, Kafka and Java.")
public final class VersionCommand implements Callable<Integer>, IVersionProvider {
    private record Versions(String cyxcloud, String kafka, String java) {}

    @Option(names = "--json", description = "Print a JSON object.")
    private boolean json;

    @Override
    public Integer call() {
        System.out.println(json ? EventJson.render(versions()) : getVersion()[0]);
        return 0;
    }

    @Override
    public String[] getVersion() {
        Versions versions = versions();
        return new String[] {
            "cyxcloud %s, Kafka %s, Java %s"
                    .formatted(versions.cyxcloud, versions.kafka, versions.java)
        };
    }

    private static Versions versions() {
        return new Versions(
                Announcement.RELEASE, AppInfoParser.getVersion(), Runtime.version().toString());
    }
}
