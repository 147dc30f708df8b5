package io.cyxcloud.perf.metadata;

import io.cyxcloud.events.object.ObjectBody;
import io.cyxcloud.events.object.ObjectCommand.CommitObject;
import io.cyxcloud.events.object.ObjectIdentity;
import io.cyxcloud.events.object.ObjectVersion;
import io.cyxcloud.events.object.WriteCondition;
import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.events.value.CommandId;
import io.cyxcloud.events.value.VersionId;
import io.cyxcloud.placement.api.Metadata;
import io.cyxcloud.placement.api.row.ObjectRow;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.function.LongFunction;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Implements {@code cyxcloud bench fill}, which creates many readable objects in a short time. */
@Command(
        name = "fill",
        mixinStandardHelpOptions = true,
        description = {
            "Fill a bucket of a running server with copies of a small object.",
            "The commits are appended directly to the log, so quotas and policies do not apply."
        })
@SuppressWarnings("NullAway.Init") // picocli sets the fields
public final class BenchFillCommand implements Callable<Integer> {
    @Spec CommandSpec spec;

    @Option(
            names = "--data",
            defaultValue = "data",
            paramLabel = "DIR",
            description =
                    "A disk of the server, or the parent of its disks. Default: ${DEFAULT-VALUE}.")
    Path data;

    @Option(
            names = "--bucket",
            required = true,
            paramLabel = "NAME",
            description = "Bucket to fill.")
    String bucketName;

    @Option(
            names = "--source",
            required = true,
            paramLabel = "KEY",
            description = "Inline object to copy. The copies are named KEY-000000000 and so on.")
    String source;

    @Option(
            names = "--copies",
            defaultValue = "1000000",
            paramLabel = "N",
            description = "Number of copies. Default: ${DEFAULT-VALUE}.")
    long copies;

    @Override
    public Integer call() throws InterruptedException {
        if (copies < 1) {
            throw new ParameterException(spec.commandLine(), "--copies must be positive");
        }
        PrintWriter err = spec.commandLine().getErr();
        BulkLoad.run(
                data,
                bucketName,
                copies,
                count -> {
                    err.println(count + " of " + copies + " copies committed");
                    err.flush();
                },
                this::commits);
        return 0;
    }

    private LongFunction<CommitObject> commits(Metadata metadata, BucketId bucket) {
        ObjectRow row = metadata.find(bucket, source, null).row();
        if (row == null || !(row.version().body() instanceof ObjectBody.Inline)) {
            throw new ParameterException(
                    spec.commandLine(),
                    "--source: "
                            + source
                            + " is missing or not stored inline. Upload a few bytes to this key first.");
        }
        ObjectVersion original = row.version();
        return number ->
                CommitObject.withoutAnnotations(
                        new CommandId(UUID.randomUUID()),
                        bucket,
                        "%s-%09d".formatted(source, number),
                        original.withIdentity(
                                new ObjectIdentity(
                                        new VersionId(UUID.randomUUID()),
                                        System.currentTimeMillis())),
                        new WriteCondition.Always());
    }
}
