package io.cyxcloud.tools.archive;

import io.cyxcloud.server.error.OperatorException;
import io.cyxcloud.server.logcopy.Archive;
import io.cyxcloud.server.logcopy.ArchiveDirectory;
import io.cyxcloud.tools.s3client.CredentialSource;
import io.cyxcloud.tools.s3client.Credentials;
import io.cyxcloud.tools.s3client.S3Bucket;
import io.cyxcloud.tools.transfer.TransferLocation;
import io.cyxcloud.tools.transfer.TransferLocation.Local;
import io.cyxcloud.tools.transfer.TransferLocation.Remote;

import java.net.URI;
import java.nio.file.Path;
import java.util.Map;

/**
 * Resolves an export location as the operator specifies it: a directory or {@code
 * s3://BUCKET/PREFIX}.
 */
public final class ArchiveLocation {
    private ArchiveLocation() {}

    /**
     * Opens the archive without creating anything.
     *
     * @param environment the AWS environment variables that supply a bucket's endpoint, region and
     *     credentials
     */
    public static Archive open(String location, Map<String, String> environment) {
        return switch (TransferLocation.parse(location)) {
            case Local(Path directory) -> new ArchiveDirectory(directory);
            case Remote prefix ->
                    new ArchiveBucket(
                            bucket(prefix.bucket(), environment), prefix.asDirectory().key());
        };
    }

    private static S3Bucket bucket(String name, Map<String, String> environment) {
        String region = environment.getOrDefault("AWS_REGION", "us-east-1");
        String endpoint =
                environment.getOrDefault(
                        "AWS_ENDPOINT_URL", "https://s3." + region + ".amazonaws.com");
        Path home = Path.of(environment.getOrDefault("HOME", "."));
        String file =
                environment.getOrDefault(
                        "AWS_SHARED_CREDENTIALS_FILE", home.resolve(".aws/credentials").toString());
        Credentials credentials =
                CredentialSource.find(null, null, environment, Path.of(file))
                        .orElseThrow(() ->
                                new OperatorException(
                                        "no credentials for "
                                                + endpoint
                                                + ": set AWS_ACCESS_KEY_ID and"
                                                + " AWS_SECRET_ACCESS_KEY, or"
                                                + " AWS_SHARED_CREDENTIALS_FILE"));
        return new S3Bucket(URI.create(endpoint), region, credentials, name);
    }
}
