package io.cyxcloud.cli.log;

import io.cyxcloud.cli.options.BrokerOptions;
import io.cyxcloud.tools.archive.ArchiveLocation;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Restores an export into new brokers. */
@Command(
        name = "import",
        description = "Import an exported log into new, empty brokers.",
        footer = {
            "Stop all other roles first. If an import is interrupted, start again with new brokers.",
            "Example:",
            "  cyxcloud log import --from /backup/log --config operator.yaml"
        })
@SuppressWarnings("NullAway.Init") // picocli sets the fields
public final class ImportCommand implements Callable<Integer> {
    @Spec private CommandSpec spec;

    @Option(
            names = "--from",
            required = true,
            paramLabel = "LOCATION",
            description = "Location that 'log export' wrote to.")
    private String location;

    @Mixin private RestoreOptions restore;
    @Mixin private BrokerOptions broker;

    @Override
    public Integer call() throws InterruptedException {
        restore.restore(
                spec,
                broker.awaitBroker("log").kafka(),
                ArchiveLocation.open(location),
                List.of(),
                List::of);
        return 0;
    }
}
