package io.cyxcloud.tools.archive;

import io.cyxcloud.backup.format.BackupStore;
import io.cyxcloud.backup.format.DirectoryBackupStore;
import io.cyxcloud.backup.format.EncryptedBackupStore;
import io.cyxcloud.backup.format.LogBackup;
import io.cyxcloud.runtime.config.CyxConfig;
import io.cyxcloud.runtime.config.sections.KeySection;
import io.cyxcloud.runtime.error.OperatorException;
import io.cyxcloud.runtime.process.FileOwners;
import io.cyxcloud.runtime.process.PinnedFile;
import io.cyxcloud.tools.transfer.S3Bucket;
import io.cyxcloud.tools.transfer.TransferLocation;
import io.cyxcloud.tools.transfer.TransferLocation.Local;
import io.cyxcloud.tools.transfer.TransferLocation.Remote;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.Map;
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
     * the standard AWS environment variables supply the endpoint, region and credentials.
     *
     * @param writes whether the caller will change it; only then is a directory created
     * @throws OperatorException if a bucket has no credentials, or another user is in the way
     */
    public static BackupStore open(String location, CyxConfig config, boolean writes) {
        try {
            return new EncryptedBackupStore(
                    stored(location, writes), KeySection.openOnFirstUse(config.ingest()));
        } catch (IOException e) {
            throw new OperatorException(OperatorException.describe(e), e);
        }
    }

    private static BackupStore stored(String location, boolean writes) throws IOException {
        return switch (TransferLocation.parse(location)) {
            case Local(Path directory) -> {
                Path logs = directory.resolve(LogBackup.LOGS);
                PinnedFile.requireTrustedLinks(logs);
                if (writes) {
                    FileOwners.requireNoTakeover(FileOwners.createTrusted(logs));
                }
                yield new DirectoryBackupStore(directory);
            }
            case Remote prefix ->
                    new BucketBackupStore(bucket(prefix.bucket()), prefix.asDirectory().key());
        };
    }

    private static S3Bucket bucket(String name) {
        Map<String, String> environment = System.getenv();
        String region = environment.getOrDefault("AWS_REGION", "us-east-1");
        String endpoint =
                environment.getOrDefault(
                        "AWS_ENDPOINT_URL", "https://s3." + region + ".amazonaws.com");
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
        return new S3Bucket(URI.create(endpoint), region, credentials, name);
    }
}
