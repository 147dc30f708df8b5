package io.cyxcloud.cli.objects;

import io.cyxcloud.admin.object.ObjectApi;
import io.cyxcloud.cli.options.AdminJobs;
import io.cyxcloud.cli.options.AdminOptions;
import io.cyxcloud.cli.options.TimestampArgument;
import io.cyxcloud.runtime.error.OperatorException;
import java.io.IOException;
import java.io.PrintWriter;
import java.time.Instant;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Shows the metadata and history of a single object. */
@Command(
        name = "object",
        description = "Show an object's shard locations or history, or purge it.",
        footer = {
            "Without a command, prints one line per chunk, with the number of available shards and"
                    + " INDEX:DISK for each shard. DISK? means that the disk has not acknowledged the"
                    + " shard. INDEX:- means that no disk stores it.",
            "Example:",
            "  cyxcloud object photos 2026/cat.jpg"
        },
        subcommands = PurgeCommand.class)
@SuppressWarnings("NullAway.Init") // picocli sets the fields
public final class ObjectsCommand implements Callable<Integer> {
    @Spec private CommandSpec spec;
    @Mixin private AdminOptions admin;

    // Both are optional, because picocli would otherwise require them before a subcommand too.
    @Parameters(index = "0", arity = "0..1", paramLabel = "BUCKET", description = "Bucket name.")
    private @Nullable String bucket;

    @Parameters(index = "1", arity = "0..1", paramLabel = "KEY", description = "Object key.")
    private @Nullable String key;

    @Option(
            names = "--version",
            paramLabel = "ID",
            description = "Version id. Default: the current version.")
    private @Nullable String version;

    @Option(names = "--json", description = "Print one JSON object.")
    private boolean json;

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (bucket == null || key == null) {
            throw new ParameterException(
                    spec.commandLine(), "Missing required BUCKET and KEY, or COMMAND");
        }
        PrintWriter out = spec.commandLine().getOut();
        out.print(
                admin.call(ObjectApi.SHOW, new ObjectApi.ShowRequest(bucket, key, version, json))
                        .report());
        out.flush();
        return 0;
    }

    @Command(
            name = "history",
            description = "Show an object's events from the log, oldest first.",
            footer = {
                "If the bucket was deleted and re-created, only events of the current bucket are"
                        + " shown.",
                "Examples:",
                "  cyxcloud object history photos 2026/cat.jpg",
                "  cyxcloud object history photos 2026/cat.jpg --shards --since"
                        + " 2026-12-01T00:00:00Z"
            })
    int history(
            @Mixin AdminOptions admin,
            @Parameters(paramLabel = "BUCKET", description = "Bucket name.") String bucket,
            @Parameters(paramLabel = "KEY", description = "Object key.") String key,
            @Option(
                            names = "--shards",
                            description =
                                    "Include shard events: placed, stored, missing, rebuilt,"
                                            + " deleted.")
                    boolean shards,
            @Option(
                            names = "--since",
                            paramLabel = "T",
                            defaultValue = "0",
                            description =
                                    "Show only events from this time on (ISO-8601 or Unix"
                                            + " milliseconds).")
                    String since,
            @Option(
                            names = "--json",
                            description =
                                    "Print one JSON object per line, in the format of 'events'.")
                    boolean json)
            throws IOException, InterruptedException {
        var request =
                new ObjectApi.EventsRequest(
                        bucket, key, TimestampArgument.parseMs(since), shards, json);
        PrintWriter out = spec.commandLine().getOut();
        ObjectApi.EventsResult result =
                AdminJobs.run(
                        admin,
                        ObjectApi.EVENTS,
                        request,
                        ObjectApi.EventsResult.class,
                        output -> output.lines().forEach(out::println));
        out.flush();
        for (String topic : result.incompleteTopics()) {
            spec.commandLine()
                    .getErr()
                    .println(
                            "cyxcloud: the history may be incomplete: the oldest records of "
                                    + topic
                                    + " have expired");
        }
        if (result.count() == 0) {
            throw new OperatorException(
                    "no events for %s in %s since %s"
                            .formatted(key, bucket, Instant.ofEpochMilli(request.sinceMs())));
        }
        return 0;
    }
}
