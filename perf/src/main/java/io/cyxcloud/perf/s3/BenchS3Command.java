package io.cyxcloud.perf.s3;

import io.cyxcloud.perf.measure.ServerCpu;
import io.cyxcloud.perf.measure.SizeConverter;
import io.cyxcloud.runtime.config.ByteSize;
import java.io.Console;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;
import picocli.CommandLine.TypeConversionException;
import software.amazon.awssdk.auth.credentials.AwsCredentials;

/** Implements {@code cyxcloud bench s3}, which loads any S3 endpoint and prints a report. */
@Command(
        name = "s3",
        mixinStandardHelpOptions = true,
        description = "Measure PUT, GET or both against any S3 endpoint (path style).",
        footer = "Exit code: 0 on success, 1 if a request failed, 2 for invalid options.")
@SuppressWarnings("NullAway.Init") // picocli sets the fields
public final class BenchS3Command implements Callable<Integer> {
    /** The time allowed for the report and the cleanup after Ctrl-C. */
    private static final long STOP_SECONDS_MAX = 30;

    private static final boolean ON_TERMINAL =
            Optional.ofNullable(System.console()).map(Console::isTerminal).orElse(false);

    @Spec CommandSpec spec;

    @Option(
            names = "--endpoint",
            defaultValue = "http://127.0.0.1:9000",
            paramLabel = "URL",
            description = "S3 endpoint. Default: ${DEFAULT-VALUE}.")
    URI endpoint;

    @Option(
            names = "--access-key",
            paramLabel = "KEY",
            description = "Access key. Default: AWS_ACCESS_KEY_ID, or the local server's key.")
    @Nullable String accessKey;

    @Option(
            names = "--secret-key",
            paramLabel = "SECRET",
            description =
                    "Secret key. Default: AWS_SECRET_ACCESS_KEY, or the local server's secret.")
    @Nullable String secretKey;

    @Option(
            names = "--data",
            defaultValue = "data/d1",
            paramLabel = "DIR",
            description =
                    "A disk of the server whose credentials to use. Default:"
                            + " ${DEFAULT-VALUE}.")
    Path data;

    @Option(
            names = "--region",
            defaultValue = "us-east-1",
            paramLabel = "NAME",
            description = "Region to sign requests for. Default: ${DEFAULT-VALUE}.")
    String region;

    @Option(
            names = "--bucket",
            defaultValue = "cyxcloud-bench",
            paramLabel = "NAME",
            description = "Bucket to use, created if absent. Default: ${DEFAULT-VALUE}.")
    String bucket;

    @Option(
            names = "--size",
            defaultValue = "16MiB",
            paramLabel = "SIZE",
            converter = SizeConverter.class,
            description = "Object size, from 0 to 1GiB. Default: ${DEFAULT-VALUE}.")
    ByteSize size;

    @Option(
            names = "--concurrency",
            defaultValue = "8",
            paramLabel = "N",
            description = "Requests in flight. Default: ${DEFAULT-VALUE}.")
    int concurrency;

    @Option(
            names = "--seconds",
            defaultValue = "20",
            paramLabel = "N",
            description = "Duration of the measurement. Default: ${DEFAULT-VALUE}.")
    int seconds;

    @Option(
            names = "--warmup-seconds",
            defaultValue = "3",
            paramLabel = "N",
            description = "Duration of the warm-up. Default: ${DEFAULT-VALUE}.")
    int warmupSeconds;

    @Option(
            names = "--mix",
            defaultValue = "put",
            paramLabel = "MIX",
            converter = MixConverter.class,
            description = "Operations: put, get or mixed (70 %% GET). Default: ${DEFAULT-VALUE}.")
    OperationMix mix;

    @Option(
            names = "--objects",
            paramLabel = "N",
            description =
                    "Number of objects for GETs to read. Default: half a GiB of objects, at most"
                            + " 2,000.")
    @Nullable Integer objectCount;

    @Option(names = "--signed-payload", description = "Hash every body for its signature.")
    boolean signPayload;

    @Option(names = "--unsigned-payload", description = "Do not hash bodies (the default).")
    boolean unsignedPayload;

    @Option(names = "--verify", description = "Verify every byte of every GET.")
    boolean verify;

    @Option(
            names = "--request-timeout-seconds",
            defaultValue = "60",
            paramLabel = "N",
            description =
                    "Time after which a request counts as an error. Default: ${DEFAULT-VALUE}.")
    int requestTimeoutSeconds;

    @Option(
            names = "--server-pid",
            paramLabel = "PID",
            arity = "1..*",
            description =
                    "Server processes whose CPU time to measure, including their children. Default:"
                            + " the local process that listens at the endpoint.")
    List<Long> serverPids = new ArrayList<>();

    @Option(names = "--keep", description = "Keep the bucket and objects after the run.")
    boolean keep;

    @Option(names = "--json", description = "Print the report as one line of JSON.")
    boolean json;

    static final class MixConverter implements ITypeConverter<OperationMix> {
        @Override
        public OperationMix convert(String text) {
            return switch (text.toLowerCase(Locale.ROOT)) {
                case "put" -> OperationMix.PUT;
                case "get" -> OperationMix.GET;
                case "mixed" -> OperationMix.MIXED;
                default -> throw new TypeConversionException("expected put, get or mixed");
            };
        }
    }

    @Override
    public Integer call() throws InterruptedException {
        if (signPayload && unsignedPayload) {
            throw usageError("--signed-payload and --unsigned-payload are mutually exclusive");
        }
        AwsCredentials credentials =
                CredentialSource.find(
                                accessKey,
                                secretKey,
                                System.getenv(),
                                data.resolve("cluster/credentials"))
                        .orElseThrow(() ->
                                usageError(
                                        "no credentials: pass --access-key and --secret-key, or set"
                                                + " AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY"));
        S3Bench bench;
        try {
            bench =
                    new S3Bench(
                            plan(),
                            credentials,
                            region,
                            InstantSource.system(),
                            ServerCpu.of(serverPids, endpoint),
                            this::showProgress);
        } catch (IllegalArgumentException e) {
            throw usageError(String.valueOf(e.getMessage()));
        }
        return runAndReport(bench);
    }

    private int runAndReport(S3Bench bench) throws InterruptedException {
        CountDownLatch reported = new CountDownLatch(1);
        Thread onInterrupt =
                new Thread(
                        () -> {
                            bench.stop();
                            awaitQuietly(reported);
                        },
                        "bench-stop");
        Runtime.getRuntime().addShutdownHook(onInterrupt);
        try {
            BenchReport report = bench.run();
            spec.commandLine()
                    .getOut()
                    .print(json ? ReportFormat.json(report) + "\n" : ReportFormat.text(report));
            spec.commandLine().getOut().flush();
            return report.errors().isEmpty() ? 0 : 1;
        } catch (IOException e) {
            spec.commandLine().getErr().println("bench s3: " + e.getMessage());
            spec.commandLine().getErr().flush();
            return 1;
        } finally {
            reported.countDown();
            removeHook(onInterrupt);
        }
    }

    private BenchPlan plan() {
        if (size.bytes() > Payload.SIZE_BYTES_MAX) {
            throw new IllegalArgumentException("size " + size + ": expected 0 to 1GiB");
        }
        long seed = System.nanoTime() ^ (ProcessHandle.current().pid() << 48);
        Integer count = objectCount;
        return new BenchPlan(
                endpoint,
                bucket,
                "bench-" + Long.toHexString(seed).toLowerCase(Locale.ROOT) + "/",
                (int) size.bytes(),
                concurrency,
                seconds,
                warmupSeconds,
                mix,
                count == null ? BenchPlan.objectCountFor(size.bytes(), concurrency) : count,
                signPayload,
                verify,
                keep,
                requestTimeoutSeconds,
                seed);
    }

    /** Overwrites the progress line on a terminal. Otherwise prints only cleanup failures. */
    private void showProgress(String line) {
        if (ON_TERMINAL) {
            System.err.printf("\r%-78s", line);
            System.err.flush();
        } else if (line.startsWith("could not")) {
            System.err.println(line);
        }
    }

    private ParameterException usageError(String message) {
        return new ParameterException(spec.commandLine(), message);
    }

    private static void awaitQuietly(CountDownLatch reported) {
        try {
            var _ = reported.await(STOP_SECONDS_MAX, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static void removeHook(Thread hook) {
        try {
            var _ = Runtime.getRuntime().removeShutdownHook(hook);
        } catch (IllegalStateException alreadyShuttingDown) {
            // The hook is already running, and the latch has released it.
        }
    }
}
