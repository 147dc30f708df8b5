package io.cyxcloud.cli.roles;

import io.cyxcloud.cli.options.BrokerOptions;
import io.cyxcloud.cli.options.RoleOptions;
import io.cyxcloud.placement.projection.Projection;
import io.cyxcloud.placement.projection.ProjectionConfig;
import io.cyxcloud.placement.projection.ProjectionException;
import io.cyxcloud.placement.projection.ProjectionLag;
import io.cyxcloud.server.broker.BrokerLink;
import io.cyxcloud.server.config.CyxConfig;
import io.cyxcloud.server.error.OperatorException;
import io.cyxcloud.server.json.EventJson;
import io.cyxcloud.server.roles.ProjectionRole;
import io.cyxcloud.server.roles.RoleKind;
import java.io.PrintWriter;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Projects the event log into PostgreSQL tables. Its subcommands administer the tables. */
@Command(
        name = "projection",
        description = "Project the event log into PostgreSQL tables for SQL queries.",
        synopsisSubcommandLabel = "[COMMAND]")
@SuppressWarnings("NullAway.Init") // picocli sets the field
public final class ProjectionCommand implements Callable<Integer> {
    @Mixin private RoleOptions role = new RoleOptions();

    @Spec private CommandSpec spec;

    @Override
    public Integer call() throws Exception {
        return role.run(RoleKind.PROJECTION::start);
    }

    @Command(name = "lag", description = "Show how many records the tables lag behind the log.")
    int lag(
            @Mixin BrokerOptions broker,
            @Option(names = "--json", description = "Print one JSON object per line.") boolean json)
            throws InterruptedException {
        CyxConfig config = broker.awaitCluster("projection");
        ProjectionConfig tables = ProjectionRole.projectionConfig(config.projection());
        PrintWriter out = spec.commandLine().getOut();
        for (ProjectionLag lag :
                withOperatorErrors(
                        () -> ProjectionLag.of(tables, BrokerLink.access(config.kafka())))) {
            String topic = lag.topic().name();
            if (json) {
                out.println(EventJson.render(new TopicLag(topic, lag.behind())));
            } else {
                out.printf(Locale.ROOT, "%-22s %,15d%n", topic, lag.behind());
            }
        }
        out.flush();
        return 0;
    }

    /**
     * The lag of the tables for one topic.
     *
     * @param lag number of records that are not yet applied
     */
    private record TopicLag(String topic, long lag) {}

    @Command(
            name = "reset",
            description = "Empty the tables, so that they are rebuilt from the start of the log.",
            footer = "A running projection refills the tables automatically.")
    int reset(@Mixin BrokerOptions broker) throws InterruptedException {
        ProjectionConfig tables =
                ProjectionRole.projectionConfig(broker.awaitCluster("projection").projection());
        var _ =
                withOperatorErrors(() -> {
                    Projection.reset(tables);
                    return tables;
                });
        PrintWriter out = spec.commandLine().getOut();
        out.println("the tables are empty; 'cyxcloud projection' fills them");
        out.flush();
        return 0;
    }

    private static <T> T withOperatorErrors(Supplier<T> work) {
        try {
            return work.get();
        } catch (ProjectionException e) {
            throw new OperatorException(String.valueOf(e.getMessage()), e);
        }
    }
}
