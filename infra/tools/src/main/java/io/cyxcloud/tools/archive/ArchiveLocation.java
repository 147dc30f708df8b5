package io.cyxcloud.tools.archive;

import io.cyxcloud.backup.format.BackupStore;
import io.cyxcloud.backup.format.DirectoryBackupStore;
import io.cyxcloud.backup.format.EncryptedBackupStore;
import io.cyxcloud.backup.format.LogBackup;
import io.cyxcloud.events.net.HttpUrl;
import io.cyxcloud.jobs.s3client.http.RejectedRequestException;
import io.cyxcloud.machine.disk.DiskLabel;
import io.cyxcloud.placement.api.MetadataUnavailableException;
import io.cyxcloud.runtime.config.CyxConfig;
import io.cyxcloud.runtime.config.sections.KeySection;
import io.cyxcloud.runtime.context.ProcessContext;
import io.cyxcloud.runtime.error.OperatorException;
import io.cyxcloud.runtime.process.DirectoryTree;
import io.cyxcloud.runtime.process.FileOwners;
import io.cyxcloud.runtime.process.PinnedFile;
import io.cyxcloud.tools.transfer.S3Bucket;
import io.cyxcloud.tools.transfer.TransferLocation;
import io.cyxcloud.tools.transfer.TransferLocation.Local;
import io.cyxcloud.tools.transfer.TransferLocation.Remote;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProviderChain;
import software.amazon.awssdk.auth.credentials.EnvironmentVariableCredentialsProvider;
import software.amazon.awssdk.auth.credentials.ProfileCredentialsProvider;
import software.amazon.awssdk.core.exception.SdkClientException;

/**
 * Resolves an export location as the operator specifies it: a directory or {@code
 * s3://BUCKET/PREFIX}.
 */
public final class ArchiveLocation {
    private ArchiveLocation() {}

    /**
     * Opens an export to read it. The cluster's key file encrypts it, and is read on first use. For
     * a bucket, the standard AWS environment variables supply the endpoint, region and credentials.
     *
     * @throws OperatorException if a bucket has no credentials, or another user is in the way
     */
    public static BackupStore open(String location, CyxConfig config) {
        BackupStore stored =
                switch (TransferLocation.parse(location)) {
                    case Local(Path directory) -> {
                        try {
                            PinnedFile.requireTrustedLinks(directory.resolve(LogBackup.LOGS));
                        } catch (IOException e) {
                            throw new OperatorException(OperatorException.describe(e), e);
                        }
                        yield new DirectoryBackupStore(directory);
                    }
                    case Remote prefix ->
                            new BucketBackupStore(
                                    bucket(prefix.bucket()), prefix.asDirectory().key());
                };
        return new EncryptedBackupStore(stored, KeySection.openOnFirstUse(config.ingest()));
    }

    /**
     * Prepares a location for an export, and creates it if it is a directory. Blocking.
     *
     * @param warnings told if the bucket may be the cluster's own
     * @throws OperatorException if it is inside the cluster, and would be lost with it, or another
     *     user is in the way
     * @throws IOException if the bucket is missing or unreachable
     */
    public static void prepare(String location, CyxConfig config, Consumer<String> warnings)
            throws IOException, InterruptedException {
        switch (TransferLocation.parse(location)) {
            case Local(Path directory) -> {
                try {
                    requireOutsideDisks(directory);
                    FileOwners.requireNoTakeover(
                            FileOwners.createTrusted(directory.resolve(LogBackup.LOGS)));
                } catch (IOException e) {
                    throw new OperatorException(OperatorException.describe(e), e);
                }
            }
            case Remote prefix -> requireOtherCluster(prefix.bucket(), config, warnings);
        }
    }

    private static void requireOutsideDisks(Path directory) throws IOException {
        Path existing = DirectoryTree.absolute(directory);
        while (!Files.exists(existing)) {
            existing = Objects.requireNonNull(existing.getParent());
        }
        for (Path at = existing.toRealPath(); at != null; at = at.getParent()) {
            if (DiskLabel.existsIn(at)) {
                throw new OperatorException(
                        "%s is on the disk %s, and would be lost with it; export to another drive or machine"
                                .formatted(directory, at));
            }
        }
    }

    private static void requireOtherCluster(
            String name, CyxConfig config, Consumer<String> warnings)
            throws IOException, InterruptedException {
        Optional<String> id;
        try (S3Bucket bucket = bucket(name)) {
            id = bucket.id();
            if (id.isEmpty()) {
                return; // another kind of store
            }
        } catch (IOException e) {
            if (RejectedRequestException.statusOf(e) != 403) {
                throw e;
            }
            id = Optional.empty(); // A key may be limited to the export's prefix.
        }

        String doubt = "warning: cannot tell whether %s is a bucket of this cluster: %s";
        Optional<String> own;
        try (ProcessContext context = ProcessContext.connect(config, false, _ -> {})) {
            own = context.metadata(config).bucket(name).map(row -> row.bucket().toString());
        } catch (MetadataUnavailableException | OperatorException e) {
            warnings.accept(doubt.formatted(name, e.getMessage()));
            return;
        }
        if (own.isPresent() && id.isEmpty()) {
            warnings.accept(doubt.formatted(name, "the key may not call HeadBucket"));
        } else if (own.isPresent() && own.equals(id)) {
            throw new OperatorException(
                    name
                            + " is a bucket of this cluster, and is unreadable once the log is lost; export to another S3 service or a directory");
        }
    }

    private static S3Bucket bucket(String name) {
        Map<String, String> environment = System.getenv();
        String region = environment.getOrDefault("AWS_REGION", "us-east-1");
        String endpoint =
                environment.getOrDefault(
                        "AWS_ENDPOINT_URL", "https://s3." + region + ".amazonaws.com");
        URI url =
                HttpUrl.parseOrigin(endpoint)
                        .orElseThrow(() ->
                                new OperatorException(
                                        "invalid endpoint '%s': set AWS_ENDPOINT_URL to http://HOST:PORT, without a bucket or path"
                                                .formatted(endpoint)));
        var credentials =
                AwsCredentialsProviderChain.of(
                        EnvironmentVariableCredentialsProvider.create(),
                        ProfileCredentialsProvider.create());
        try {
            var _ = credentials.resolveCredentials();
        } catch (SdkClientException e) {
            throw new OperatorException(
                    "no credentials for "
                            + endpoint
                            + ": set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or"
                            + " AWS_SHARED_CREDENTIALS_FILE",
                    e);
        }
        return new S3Bucket(url, region, credentials, name);
    }
}
