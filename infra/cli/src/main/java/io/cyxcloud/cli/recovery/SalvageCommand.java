package io.cyxcloud.cli.recovery;

import io.cyxcloud.backup.files.OfflineDisks;
import io.cyxcloud.cli.options.EndpointOptions;
import io.cyxcloud.cli.options.ServerOptions;
import io.cyxcloud.cli.options.Terminal;
import io.cyxcloud.events.value.Plural;
import io.cyxcloud.ingest.keys.ClientKey;
import io.cyxcloud.ingest.keys.KeyRing;
import io.cyxcloud.machine.disk.Disk;
import io.cyxcloud.runtime.config.sections.KeySection;
import io.cyxcloud.runtime.error.OperatorException;
import io.cyxcloud.runtime.json.EventJson;
import io.cyxcloud.runtime.process.DirectoryTree;
import io.cyxcloud.tools.salvage.DirectoryTarget;
import io.cyxcloud.tools.salvage.EndpointTarget;
import io.cyxcloud.tools.salvage.Salvage;
import io.cyxcloud.tools.salvage.Salvage.Selection;
import io.cyxcloud.tools.salvage.SalvageReport;
import io.cyxcloud.tools.transfer.TransferLocation;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Recovers objects from the disks when the event log cannot be restored. */
@Command(
        name = "salvage",
        description = "Recover objects from disks after the log is lost.",
        footer = {
            "Use it when 'cyxcloud recover' fails, or to recover objects written after the"
                    + " recovery point.",
            "The servers or disk processes must be stopped, and all their data directories must be accessible on this"
                    + " machine. Objects are recovered with their metadata and tags. The result may"
                    + " include deleted objects and incomplete uploads. Objects up to"
                    + " ingest.inlineSizeMax that were not yet packed are recovered from the"
                    + " log's backup on the same disks.",
            "Examples:",
            "  cyxcloud salvage data/d* --to restored",
            "  cyxcloud salvage /mnt/disk-* --key-file master.key --to s3:// --endpoint URL",
            "Exit code: 0 if everything found was recovered; 1 if an object was not, or the log has a"
                    + " backup that cannot be read; otherwise 3 if some data could not be identified."
        })
@SuppressWarnings("NullAway.Init") // picocli sets the fields
public final class SalvageCommand implements Callable<Integer> {
    private static final int CUSTOMER_KEY_FILE_BYTES_MAX = 256;
    private static final int EXIT_UNIDENTIFIED = 3;

    @Parameters(
            paramLabel = "DIR",
            arity = "1..*",
            description =
                    "Disks of servers, data directories of disk processes, or their parent directories.")
    private List<Path> directories;

    @Option(
            names = "--to",
            paramLabel = "LOCATION",
            required = true,
            description = "A new directory, or s3:// to create new buckets at the endpoint.")
    private String to;

    @Option(
            names = "--key-file",
            paramLabel = "FILE",
            description =
                    "The gateways' key file. Default: the newest one on the given disks of a server,"
                            + " or data/keys/master.key.")
    private @Nullable Path givenKeyFile;

    @Option(
            names = "--passphrase",
            paramLabel = "FILE",
            description = "File that contains the key file's passphrase.")
    private @Nullable Path passphrase;

    @Option(
            names = "--customer-key",
            paramLabel = "FILE",
            description =
                    "File with an SSE-C key, as 32 bytes or in Base64. Its objects are recovered"
                            + " without SSE-C. May be repeated.")
    private List<Path> customerKeyFiles = new ArrayList<>();

    @Option(
            names = "--bucket",
            paramLabel = "NAME",
            description = "Recover only this bucket. May be repeated.")
    private Set<String> buckets = new HashSet<>();

    @Option(
            names = "--versions",
            description = "With --to s3://, also recover overwritten objects as versions.")
    private boolean versions;

    @Option(names = "--json", description = "Print the result as JSON.")
    private boolean json;

    @Mixin private EndpointOptions endpoint = new EndpointOptions();

    @Spec private CommandSpec spec;

    @Override
    public Integer call() throws IOException {
        if (!to.equals(TransferLocation.S3_SCHEME)) {
            var _ = DirectoryTree.requireLocal(Path.of(to));
        }
        PrintWriter err = spec.commandLine().getErr();
        directories.forEach(Disk::requireReadable);
        List<Path> disks = OfflineDisks.findDisks(directories, err::println);
        try (Salvage salvage =
                new Salvage(disks, keys(keyFile(disks)), customerKeys(), err::println)) {
            SalvageReport report = run(salvage);
            Terminal.print(spec, json ? EventJson.render(report) : text(report));
            if (report.unidentifiedCount() > 0) {
                err.printf(
                        "%s could not be identified. Such streams are objects whose disks or key are missing, or else annotations and the remains of interrupted writes and deletions%n",
                        Plural.of(report.unidentifiedCount(), "stream"));
            }
            return !report.isComplete()
                    ? 1
                    : report.unidentifiedCount() > 0 ? EXIT_UNIDENTIFIED : 0;
        }
    }

    private SalvageReport run(Salvage salvage) throws IOException {
        if (!to.equals(TransferLocation.S3_SCHEME)) {
            if (versions) {
                throw new OperatorException(
                        "--versions needs --to s3://, because a directory holds one file per key");
            }
            try (DirectoryTarget target = new DirectoryTarget(Path.of(to))) {
                return salvage.run(new Selection(buckets, false), target);
            }
        }
        try (EndpointTarget target = new EndpointTarget(endpoint.open(), versions)) {
            return salvage.run(new Selection(buckets, versions), target);
        }
    }

    private Path keyFile(List<Path> disks) throws IOException {
        if (givenKeyFile != null) {
            return ServerOptions.readableKeyFile(givenKeyFile);
        }
        List<Path> roots = new ArrayList<>(directories);
        disks.forEach(shards -> roots.add(shards.resolve("../..").normalize()));
        List<Path> copies =
                roots.stream()
                        .flatMap(directory -> Disk.in(directory).stream())
                        .map(Disk::keyFile)
                        .distinct()
                        .toList();
        return copies.isEmpty()
                ? Path.of("data/keys/master.key")
                : ServerOptions.readableKeyFile(copies);
    }

    private KeyRing keys(Path keyFile) throws IOException {
        if (!Files.exists(keyFile)) { // Opening a missing key file would create a new one.
            throw new OperatorException(
                    keyFile
                            + (Files.notExists(keyFile)
                                    ? " does not exist: expected the cluster's key file"
                                    : ": permission denied; run it as the server's user"));
        }
        return KeySection.open(keyFile, passphrase == null ? Path.of("") : passphrase);
    }

    private List<ClientKey> customerKeys() throws IOException {
        List<ClientKey> keys = new ArrayList<>();
        for (Path file : customerKeyFiles) {
            if (!Files.isReadable(file)) {
                throw new OperatorException("--customer-key: cannot read " + file);
            }
            try (InputStream in = Files.newInputStream(file)) {
                byte[] key = in.readNBytes(CUSTOMER_KEY_FILE_BYTES_MAX);
                if (key.length != ClientKey.KEY_BYTES) {
                    key =
                            Base64.getDecoder()
                                    .decode(new String(key, StandardCharsets.US_ASCII).strip());
                }
                keys.add(new ClientKey(key));
            } catch (IllegalArgumentException e) {
                throw new OperatorException(
                        file + " is not an SSE-C key: expected 32 bytes, raw or in Base64", e);
            }
        }
        return keys;
    }

    private static String text(SalvageReport report) {
        return "%s of %s recovered, %s; %,d failed\n%s: %,d unlabelled, %,d incomplete; %s from the log%s"
                .formatted(
                        Plural.of(report.versionCount(), "version"),
                        Plural.of(report.objectCount(), "object"),
                        Plural.of(report.byteCount(), "byte"),
                        report.failedCount(),
                        Plural.of(report.streamCount(), "stream"),
                        report.unlabelledCount(),
                        report.incompleteCount(),
                        Plural.of(report.loggedCount(), "inline body", "inline bodies"),
                        report.backupFailed()
                                ? "\nincomplete: the log's backup could not be read; see above"
                                : "");
    }
}
