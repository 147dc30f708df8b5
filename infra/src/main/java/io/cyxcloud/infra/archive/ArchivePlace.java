package io.cyxcloud.infra.archive;

import io.cyxcloud.infra.OperatorException;
import io.cyxcloud.infra.s3client.CredentialSource;
import io.cyxcloud.infra.s3client.Credentials;
import io.cyxcloud.infra.s3client.S3Bucket;
import io.cyxcloud.infra.transfer.Place;
import io.cyxcloud.infra.transfer.Place.Local;
import io.cyxcloud.infra.transfer.Place.Remote;
import java.net.URI;
import java.nio.file.Path;
import java.util.Map;

/**
 * Resolves an export location as the operator specifies it: a directory or {@code s3://BUCKET/PREFIX}.
 */
public final class ArchivePlace {
    private ArchivePlace() {}

    /**
 * Opens the archive without creating anything.
 * @param environment the AWS environment variables that supply a bucket's endpoint, region and credentials
 */
    public static Archive open(String place, Map<String, String> environment) {
        return switch (Place.parse(place)) {
            case Local(Path folder) -> new ArchiveFolder(folder);
            case Remote prefix ->
                    new ArchiveBucket(
                            bucket(prefix.bucket(), environment), prefix.asFolder().key());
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
                                                + ": set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY,"
                                                + " or AWS_SHARED_CREDENTIALS_FILE"));
        return new S3Bucket(URI.create(endpoint), region, credentials, name);
    }
}
