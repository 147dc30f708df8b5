package io.cyxcloud.cli.setup;

import io.cyxcloud.cli.options.BrokerOptions;
import io.cyxcloud.cli.options.Terminal;
import io.cyxcloud.events.codec.RegistryUnavailableException;
import io.cyxcloud.events.codec.SchemaBundle;
import io.cyxcloud.events.log.LoggedSchemas;
import io.cyxcloud.events.topic.Topic;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.events.value.Plural;
import io.cyxcloud.runtime.config.CyxConfig;
import io.cyxcloud.runtime.error.OperatorException;
import io.cyxcloud.runtime.json.EventJson;
import io.cyxcloud.runtime.log.BrokerLink;
import io.cyxcloud.server.roles.LogGuard;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Plans, creates and lists the event log's topics on the brokers. */
@Command(
        name = "topics",
        description = "List, create or grow the topics of the event log.",
        subcommands = GrowCommand.class)
@SuppressWarnings("NullAway.Init") // picocli sets the fields
public final class TopicsCommand implements Callable<Integer> {
    private static final String PRINCIPALS = "User:cyx-" + TopicPlan.ROLE;

    @Spec private CommandSpec spec;
    @Mixin private BrokerOptions cluster;

    @Option(names = "--json", description = "Print one JSON object per line.")
    private boolean json;

    @Override
    public Integer call() throws InterruptedException {
        try (BrokerLink broker = new BrokerLink(cluster.awaitBroker("topics").kafka())) {
            Map<Topic<?>, Integer> counts = broker.partitionCounts();
            List<TopicRow> rows =
                    Topics.ALL.stream()
                            .map(topic ->
                                    new TopicRow(
                                            topic.name(),
                                            counts.getOrDefault(topic, 0),
                                            topic.description()))
                            .toList();
            if (json) {
                Terminal.write(spec, EventJson.lines(rows));
            } else {
                rows.forEach(row -> Terminal.print(spec, row.text()));
            }
        }
        return 0;
    }

    /** Options that print the topics instead of creating them. */
    static final class DryRun {
        @Option(
                names = "--dry-run",
                required = true,
                description =
                        "Print the topics and ACLs that an external Kafka needs. Does not contact it.")
        @SuppressWarnings("unused") // picocli creates the group only if this is given
        private boolean given;

        @Option(
                names = "--principal",
                paramLabel = "PATTERN",
                defaultValue = PRINCIPALS,
                description =
                        "Kafka principal of each role. Without {role}, all roles share one (default: ${DEFAULT-VALUE}).")
        private String principals = PRINCIPALS;

        @Option(
                names = "--script",
                description = "Print kafka-topics.sh and kafka-acls.sh commands.")
        private boolean script;
    }

    @Command(
            name = "create",
            description =
                    "Create missing topics, and publish this version's schemas for running"
                            + " processes of earlier versions.",
            footer = {
                "Examples:",
                "  cyxcloud topics create --dry-run --set kafka.topicPrefix=prod.",
                "  cyxcloud topics create --dry-run --script --principal 'User:CN={role}' > setup.sh"
            })
    int create(
            @Mixin BrokerOptions options,
            @Option(
                            names = "--new-cluster",
                            description =
                                    "Declare that the log begins a new cluster, which separate roles wait for. Do this once, by hand: after a loss of the brokers' data, run 'recover' instead.")
                    boolean isNewCluster,
            @ArgGroup(exclusive = false) @Nullable DryRun dryRun)
            throws InterruptedException {
        if (dryRun != null) {
            if (isNewCluster || options.selectsBrokers()) {
                throw new OperatorException(
                        "--dry-run cannot be combined with --new-cluster, --bootstrap or --data");
            }
            TopicPlan plan = new TopicPlan(options.settings().load().kafka(), dryRun.principals);
            Terminal.write(spec, dryRun.script ? plan.script() : plan.tables());
            return 0;
        }
        CyxConfig.Kafka kafka = options.loadWithConfiguredWait().kafka();
        List<String> created;
        try (BrokerLink broker = new BrokerLink(kafka)) {
            broker.awaitBroker();
            created = broker.createTopics();
            created.forEach(name -> Terminal.print(spec, "created " + name));
            if (created.isEmpty()) {
                Terminal.print(spec, "all topics exist");
            }
        }
        publishSchemas(kafka);
        if (isNewCluster) {
            Terminal.print(
                    spec,
                    LogGuard.declareNewCluster(BrokerLink.access(kafka))
                            ? "the log begins a new cluster"
                            : "the log already belongs to a cluster");
        } else if (created.contains(Topics.LOG_BINDINGS.name())) {
            Terminal.print(
                    spec,
                    "the log is empty, and is not served yet. For a new cluster, repeat this"
                            + " command with --new-cluster. For a lost log, run 'cyxcloud recover'");
        }
        return 0;
    }

    private void publishSchemas(CyxConfig.Kafka kafka) {
        try {
            int publishedCount =
                    new LoggedSchemas(BrokerLink.access(kafka)).publish(SchemaBundle.events());
            Terminal.print(spec, "the log has all schemas, " + publishedCount + " of them new");
        } catch (RegistryUnavailableException e) {
            throw new OperatorException(String.valueOf(e.getMessage()), e);
        }
    }

    /**
     * One line of the listing.
     *
     * @param partitionCount 0 if the topic is missing
     */
    private record TopicRow(String name, int partitionCount, String description) {
        String text() {
            String partitions =
                    partitionCount == 0 ? "missing" : Plural.of(partitionCount, "partition");
            return "%-22s %-13s %s".formatted(name, partitions, description);
        }
    }
}
