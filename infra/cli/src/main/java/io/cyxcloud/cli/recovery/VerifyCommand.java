package io.cyxcloud.cli.recovery;

import io.cyxcloud.backup.format.Checkpoints;
import io.cyxcloud.cli.options.BrokerOptions;
import io.cyxcloud.placement.api.Metadata;
import io.cyxcloud.placement.api.MetadataUnavailableException;
import io.cyxcloud.placement.api.row.BucketRow;
import io.cyxcloud.runtime.config.CyxConfig;
import io.cyxcloud.runtime.context.ProcessContext;
import io.cyxcloud.runtime.error.OperatorException;
import io.cyxcloud.shardstore.client.ShardClient;
import io.cyxcloud.tools.audit.Audit;
import java.io.IOException;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Audits metadata against the contents of the disks. */
@Command(
        name = "verify",
        description = "Audit metadata against the shards on disk.",
        footer = {
            "Without --bucket, also compares each disk's full inventory with metadata. Each"
                    + " difference is checked again after a few seconds and reported only if it"
                    + " persists. The command changes nothing, but disks report the corrupt shards that"
                    + " --deep finds, which triggers repair.",
            "Exit code: 0 if there are no differences, 1 if the audit failed, 3 if there are"
                    + " differences."
        })
@SuppressWarnings("NullAway.Init") // picocli sets the fields
public final class VerifyCommand implements Callable<Integer> {
    private static final int EXIT_DIFFERENCES = 3;

    @Option(
            names = "--bucket",
            paramLabel = "B",
            description = "Check only this bucket. Default: all buckets and all disks.")
    private @Nullable String bucket;

    @Option(
            names = "--deep",
            description = "Make the disks read and verify every byte of the referenced shards.")
    private boolean deep;

    @Option(names = "--json", description = "Print one JSON object per line.")
    private boolean json;

    @Mixin private BrokerOptions broker = new BrokerOptions();

    @Spec private CommandSpec spec;

    @Override
    public Integer call() throws InterruptedException, IOException {
        CyxConfig config = broker.awaitCluster("verify");
        VerifyReport report =
                new VerifyReport(spec.commandLine().getOut(), spec.commandLine().getErr(), json);
        try (ProcessContext context = ProcessContext.connect(config, false, _ -> {});
                ShardClient disks = context.shardClient(config)) {
            Metadata metadata = context.metadata(config);
            try (Audit audit =
                    new Audit(metadata, disks, context.cluster()::map, deep, report::progress)) {
                Audit.Result result =
                        bucket == null
                                ? audit.all(Checkpoints.currentLog(context.kafka()))
                                : audit.of(row(metadata, bucket));
                report.printResult(result);
                return result.findings().isEmpty() && result.complete() ? 0 : EXIT_DIFFERENCES;
            }
        } catch (MetadataUnavailableException e) {
            throw new OperatorException("metadata is unavailable: " + e.getMessage(), e);
        }
    }

    private static BucketRow row(Metadata metadata, String name) {
        return metadata.bucket(name)
                .orElseThrow(() -> new OperatorException("there is no bucket " + name));
    }
}
