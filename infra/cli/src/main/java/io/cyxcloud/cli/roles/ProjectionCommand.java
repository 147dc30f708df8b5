package io.cyxcloud.cli.roles;

import io.cyxcloud.cli.options.BrokerOptions;
import io.cyxcloud.cli.options.Terminal;
import io.cyxcloud.placement.projection.Projection;
import io.cyxcloud.placement.projection.ProjectionConfig;
import io.cyxcloud.placement.projection.ProjectionException;
import io.cyxcloud.placement.projection.ProjectionLag;
import io.cyxcloud.runtime.config.CyxConfig;
import io.cyxcloud.runtime.error.OperatorException;
import io.cyxcloud.runtime.json.EventJson;
import io.cyxcloud.runtime.log.BrokerLink;
import io.cyxcloud.server.roles.ProjectionRole;
import java.io.PrintWriter;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Administers the PostgreSQL tables of the projection. */
@Command(
        name = "projection",
        description = "Show how far the SQL tables lag behind the log, or reset them.")
@SuppressWarnings("NullAway.Init") // picocli sets the field
public final class ProjectionCommand implements Callable<Integer> {
    @Spec private CommandSpec spec;
    @Mixin private BrokerOptions broker;

    @Option(
            names = "--reset",
            description =
                    "Empty the tables. A running projection then rebuilds them from the start of the log.")
    private boolean reset;

    @Option(names = "--json", description = "Print one JSON object per line.")
    private boolean json;

    @Override
    public Integer call() throws InterruptedException {
        Terminal.requireAlone(spec, "--reset", "--json");
        if (reset) {
            return reset();
        }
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

    private int reset() throws InterruptedException {
        ProjectionConfig tables =
                ProjectionRole.projectionConfig(broker.awaitCluster("projection").projection());
        var _ =
                withOperatorErrors(() -> {
                    Projection.reset(tables);
                    return tables;
                });
        PrintWriter out = spec.commandLine().getOut();
        out.println("the tables are empty; a running projection fills them");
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
