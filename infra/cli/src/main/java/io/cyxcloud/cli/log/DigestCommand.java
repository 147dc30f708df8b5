package io.cyxcloud.cli.log;

import io.cyxcloud.cli.options.BrokerOptions;
import io.cyxcloud.cli.options.Terminal;
import io.cyxcloud.events.topic.Topic;
import io.cyxcloud.placement.api.MetadataUnavailableException;
import io.cyxcloud.placement.api.query.MetadataTable;
import io.cyxcloud.placement.api.query.PartitionDigest;
import io.cyxcloud.placement.client.StateDigests;
import io.cyxcloud.runtime.config.CyxConfig;
import io.cyxcloud.runtime.context.ProcessContext;
import io.cyxcloud.runtime.error.OperatorException;
import io.cyxcloud.runtime.log.BrokerLink;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Inspects the state stores of a running cluster. */
@Command(
        name = "digest",
        description = "Print the digests of the state stores and their log positions.",
        footer =
                "With --json, prints each partition with its positions. 'cyxcloud log replay --to"
                        + " FILE' replays the log up to those positions and compares the digests.")
@SuppressWarnings("NullAway.Init") // picocli sets the fields
public final class DigestCommand implements Callable<Integer> {
    /** Deadline per partition, equal to the server's own limit. */
    private static final Duration DEADLINE = Duration.ofSeconds(60);

    @Spec private CommandSpec spec;

    @Mixin private BrokerOptions broker;

    @Option(names = "--json", description = "Print each partition's digest as JSON.")
    private boolean json;

    @Override
    public Integer call() throws InterruptedException {
        CyxConfig config = broker.awaitCluster("state");
        List<PartitionDigest> digests = new ArrayList<>();
        try (BrokerLink link = new BrokerLink(config.kafka());
                StateDigests state = ProcessContext.stateDigests(config, DEADLINE)) {
            Map<Topic<?>, Integer> counts = link.partitionCounts();
            for (MetadataTable table : MetadataTable.values()) {
                int count = counts.getOrDefault(table.input(), 0);
                for (int partition = 0; partition < count; partition++) {
                    digests.add(state.digest(table, partition));
                }
            }
        } catch (MetadataUnavailableException e) {
            throw new OperatorException(
                    "no digest within a minute: %s. Check 'cyxcloud status'. After a large deletion, try again once garbage collection has caught up"
                            .formatted(e.getMessage()),
                    e);
        }
        Terminal.write(
                spec, json ? DigestReport.json(digests) + "\n" : DigestReport.table(digests));
        return 0;
    }
}
