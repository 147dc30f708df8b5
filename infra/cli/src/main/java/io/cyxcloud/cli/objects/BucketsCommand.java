package io.cyxcloud.cli.objects;

import io.cyxcloud.cli.options.BrokerOptions;
import io.cyxcloud.cli.options.QuotaOptions;
import io.cyxcloud.cli.options.TimestampArgument;
import io.cyxcloud.events.bucket.BucketCommand.ConfigureBucket;
import io.cyxcloud.events.bucket.BucketSetting;
import io.cyxcloud.events.query.BucketReply;
import io.cyxcloud.events.query.BucketReply.BucketRejected;
import io.cyxcloud.events.query.StoredSize;
import io.cyxcloud.events.state.BucketRow;
import io.cyxcloud.events.value.CommandId;
import io.cyxcloud.events.value.Quota;
import io.cyxcloud.placement.api.Metadata;
import io.cyxcloud.placement.api.MetadataUnavailableException;
import io.cyxcloud.placement.api.NoSuchBucketException;
import io.cyxcloud.placement.api.OutOfHistoryException;
import io.cyxcloud.placement.client.QuotaDocument;
import io.cyxcloud.placement.restore.PointInTimeRestore;
import io.cyxcloud.server.config.CyxConfig;
import io.cyxcloud.server.context.ProcessContext;
import io.cyxcloud.server.error.OperatorException;
import java.io.PrintWriter;
import java.util.List;
import java.util.UUID;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Operator commands for buckets: quotas and point-in-time restore. */
@Command(name = "bucket", description = "Manage buckets: quotas and point-in-time restore.")
@SuppressWarnings("NullAway.Init") // picocli sets the field
public final class BucketsCommand {
    @Spec private CommandSpec spec;

    @Command(
            name = "rewind",
            description =
                    "Restore a bucket's objects to a point in time within the history window.",
            footer = {
                "Deleted or overwritten objects are written again as new versions with the same"
                        + " data, metadata and tags. Objects added since then are deleted. Keys written"
                        + " during the restore are left unchanged. The command is safe to repeat.",
                "Exit code: 0 if everything was restored (or would be, with --dry-run); 1 if the"
                        + " restore failed or is incomplete."
            })
    int rewind(
            @Mixin BrokerOptions broker,
            @Parameters(paramLabel = "BUCKET", description = "Bucket name.") String name,
            @Option(
                            names = "--to",
                            required = true,
                            paramLabel = "T",
                            description = "Time to restore to (ISO-8601 or Unix milliseconds).")
                    String to,
            @Option(
                            names = "--prefix",
                            paramLabel = "P",
                            defaultValue = "",
                            description = "Restore only keys with this prefix.")
                    String prefix,
            @Option(names = "--dry-run", description = "Show the changes without applying them.")
                    boolean dryRun,
            @Option(names = "--json", description = "Print one JSON object per line.") boolean json)
            throws InterruptedException {
        long timeMs = TimestampArgument.parseMs(to);
        if (timeMs > System.currentTimeMillis()) {
            throw new OperatorException(to + " is in the future");
        }
        CyxConfig config = broker.awaitCluster("bucket");
        RewindReport report =
                new RewindReport(
                        spec.commandLine().getOut(),
                        spec.commandLine().getErr(),
                        json,
                        System::nanoTime);
        try (ProcessContext context = ProcessContext.connect(config, false, _ -> {})) {
            Metadata metadata = context.metadata(config);
            BucketRow bucket = bucket(metadata, name);
            if (timeMs < bucket.createdMs()) {
                throw new OperatorException(
                        "cannot restore to %s: the bucket %s was created after the requested time"
                                .formatted(to, name));
            }
            new PointInTimeRestore(metadata, bucket, prefix, timeMs, UUID::randomUUID)
                    .run(dryRun, report);
            report.printSummary();
        } catch (OutOfHistoryException e) {
            throw new OperatorException("cannot restore to " + to + ": " + e.getMessage(), e);
        } catch (NoSuchBucketException e) {
            throw new OperatorException(
                    "the bucket %s was deleted during the restore; a new bucket with that name is not affected"
                            .formatted(name),
                    e);
        } catch (MetadataUnavailableException e) {
            throw new OperatorException(
                    "metadata is unavailable: "
                            + e.getMessage()
                            + "; completed changes are kept, run the command again to finish",
                    e);
        }
        return report.isComplete() ? 0 : 1;
    }

    @Command(
            name = "quota",
            description = "Set or show a bucket's quota.",
            footer = "Gateways apply a change within seconds. Existing objects are not removed.")
    int quota(
            @Mixin BrokerOptions broker,
            @Parameters(paramLabel = "BUCKET", description = "Bucket name.") String name,
            @Mixin QuotaOptions options)
            throws InterruptedException {
        CyxConfig config = broker.awaitCluster("bucket");
        try (ProcessContext context = ProcessContext.connect(config, false, _ -> {})) {
            Metadata metadata = context.metadata(config);
            BucketRow bucket = bucket(metadata, name);
            Quota before = QuotaDocument.read(metadata, name);
            Quota quota = options.applyTo(before);
            if (!quota.equals(before)) {
                set(metadata, bucket, quota);
            }
            StoredSize stored = metadata.size(List.of(bucket.bucket()));
            PrintWriter out = spec.commandLine().getOut();
            out.printf(
                    "%s: %s; it has %d bytes in %d objects%n",
                    name, QuotaOptions.text(quota), stored.sizeBytes(), stored.objectCount());
            out.flush();
            return 0;
        } catch (MetadataUnavailableException e) {
            throw new OperatorException("metadata is unavailable: " + e.getMessage(), e);
        }
    }

    private static void set(Metadata metadata, BucketRow bucket, Quota quota) {
        BucketReply reply =
                metadata.execute(
                        new ConfigureBucket(
                                new CommandId(UUID.randomUUID()),
                                bucket.name(),
                                BucketSetting.QUOTA,
                                quota.equals(Quota.NONE) ? null : QuotaDocument.of(quota),
                                System.currentTimeMillis(),
                                bucket.bucket()));
        if (reply instanceof BucketRejected rejected) {
            throw new OperatorException(
                    "cannot set the quota of %s: %s".formatted(bucket.name(), rejected.detail()));
        }
    }

    private static BucketRow bucket(Metadata metadata, String name) {
        return metadata.bucket(name)
                .orElseThrow(() -> new OperatorException("there is no bucket " + name));
    }
}
