package io.cyxcloud.tools.archive;

import io.cyxcloud.backup.format.BackupStore;
import io.cyxcloud.backup.format.DirectoryBackupStore;
import io.cyxcloud.backup.format.EncryptedBackupStore;
import io.cyxcloud.backup.format.LogBackup;
import io.cyxcloud.machine.disk.RunDirectory;
import io.cyxcloud.placement.api.Metadata;
import io.cyxcloud.placement.api.MetadataUnavailableException;
import io.cyxcloud.placement.api.row.BucketRow;
import io.cyxcloud.runtime.config.CyxConfig;
import io.cyxcloud.runtime.config.sections.KeySection;
import io.cyxcloud.runtime.context.ProcessContext;
import io.cyxcloud.runtime.error.OperatorException;
import io.cyxcloud.runtime.format.DataFormat;
import io.cyxcloud.runtime.process.DirectoryTree;
import io.cyxcloud.runtime.process.FileOwners;
import io.cyxcloud.runtime.process.PinnedFile;
import io.cyxcloud.tools.transfer.S3Bucket;
import io.cyxcloud.tools.transfer.S3Endpoint;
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
import java.util.UUID;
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
     * Opens an export. The cluster's key file encrypts it, and is read on first use. For a bucket,
     * the standard AWS environment variables supply the endpoint, region and credentials. A writer
     * must call {@link #prepare} first.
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
     * @throws OperatorException if it is inside the cluster, and would be lost with it, or another
     *     user is in the way
     * @throws IOException if the brokers or the metadata are down, or the bucket cannot be written
     */
    public static void prepare(String location, CyxConfig config)
            throws IOException, InterruptedException {
        switch (TransferLocation.parse(location)) {
            case Local(Path directory) -> {
                try {
                    Path logs = directory.resolve(LogBackup.LOGS);
                    requireOutsideCluster(logs, config);
                    FileOwners.requireNoTakeover(FileOwners.createTrusted(logs));
                } catch (IOException e) {
                    throw new OperatorException(OperatorException.describe(e), e);
                }
            }
            case Remote prefix -> {
                try (ProcessContext context = connect(config)) {
                    requireOutsideCluster(prefix.asDirectory(), context.metadata(config));
                } catch (MetadataUnavailableException e) {
                    throw new IOException(
                            "the metadata is unavailable, so %s may be a bucket of this cluster. Until it returns, export to a directory"
                                    .formatted(prefix.bucket()),
                            e);
                }
            }
        }
    }

    private static ProcessContext connect(CyxConfig config)
            throws IOException, InterruptedException {
        try {
            return ProcessContext.connect(config, false, _ -> {});
        } catch (OperatorException e) {
            throw new IOException(e.getMessage(), e); // The brokers may return.
        }
    }

    private static void requireOutsideCluster(Path directory, CyxConfig config) throws IOException {
        Path existing = DirectoryTree.absolute(directory);
        while (!Files.exists(existing)) {
            existing = Objects.requireNonNull(existing.getParent());
        }
        Optional<RunDirectory> run = RunDirectory.containing(config.gateway().credentials());
        for (Path at = existing.toRealPath(); at != null; at = at.getParent()) {
            if (DataFormat.isDataDirectory(at)
                    || (run.isPresent() && Files.isSameFile(at, run.get().root()))) {
                throw new OperatorException(
                        "%s is inside %s, which belongs to a cluster, and would be lost with it; export to another drive or machine"
                                .formatted(directory, at));
            }
        }
    }

    /**
     * Writes an object, and looks for it in the cluster. An endpoint has many addresses, a clone
     * has the same bucket ids, and a key may be limited to the prefix.
     */
    private static void requireOutsideCluster(Remote prefix, Metadata metadata)
            throws IOException, InterruptedException {
        try (S3Bucket bucket = bucket(prefix.bucket())) {
            String key = prefix.key() + "probe-" + UUID.randomUUID();
            var _ = bucket.list(key); // A missing bucket could later be created in this cluster.
            Optional<BucketRow> own = metadata.bucket(prefix.bucket());
            if (own.isEmpty()) {
                return;
            }
            bucket.put(key, new byte[0]);
            try {
                if (metadata.object(own.get().bucket(), key).isPresent()) {
                    throw new OperatorException(
                            prefix.bucket()
                                    + " is a bucket of this cluster, and is unreadable once the log is lost; export to another S3 service or a directory");
                }
            } finally {
                try {
                    bucket.delete(key);
                } catch (IOException _) {
                    // The object is empty, and a key may lack the permission.
                }
            }
        }
    }

    private static S3Bucket bucket(String name) {
        Map<String, String> environment = System.getenv();
        String region = environment.getOrDefault("AWS_REGION", "us-east-1");
        String endpoint =
                environment.getOrDefault(
                        "AWS_ENDPOINT_URL", "https://s3." + region + ".amazonaws.com");
        URI url = S3Endpoint.parseUrl("AWS_ENDPOINT_URL", endpoint);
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
