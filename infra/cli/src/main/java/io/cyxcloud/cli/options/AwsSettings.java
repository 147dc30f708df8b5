package io.cyxcloud.cli.options;

import io.cyxcloud.runtime.error.OperatorException;
import io.cyxcloud.tools.transfer.S3Connection;
import io.cyxcloud.tools.transfer.S3Endpoint;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.DefaultCredentialsProvider;
import software.amazon.awssdk.auth.credentials.ProfileCredentialsProvider;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.profiles.ProfileFile;

/**
 * Resolves an endpoint, a region, credentials and a CA bundle in the order of the AWS CLI: options,
 * then environment variables, then the profile. Every method throws {@link OperatorException} for
 * an invalid setting.
 */
final class AwsSettings {
    private static final String DEFAULT_REGION = "us-east-1";

    /** The values of the command's options, each null if absent. */
    record Given(
            @Nullable String endpoint,
            @Nullable String profile,
            @Nullable String region,
            @Nullable Path caBundle) {
        /** Returns whether the options ask for an endpoint rather than a local cluster. */
        boolean selectsEndpoint() {
            return endpoint != null || profile != null;
        }

        boolean isEmpty() {
            return !selectsEndpoint() && region == null && caBundle == null;
        }
    }

    private final Given given;
    private final Map<String, String> environment;
    private final ProfileFile profiles;
    private final String profileName;

    AwsSettings(Given given, Map<String, String> environment) {
        this.given = given;
        this.environment = Map.copyOf(environment);
        Path config = file("AWS_CONFIG_FILE", "config");
        Path credentials = file("AWS_SHARED_CREDENTIALS_FILE", "credentials");
        ProfileFile.Aggregator files = ProfileFile.aggregator();
        add(files, credentials, ProfileFile.Type.CREDENTIALS);
        add(files, config, ProfileFile.Type.CONFIGURATION);
        this.profiles = files.build();
        Optional<String> named =
                Optional.ofNullable(given.profile()).or(() -> variable("AWS_PROFILE"));
        this.profileName = named.orElse("default");
        if (named.isPresent() && profiles.profile(profileName).isEmpty()) {
            throw new OperatorException(
                    "there is no profile '%s' in %s or %s"
                            .formatted(profileName, config, credentials));
        }
    }

    /**
     * Returns the environment without the variables that would override a profile's own settings.
     */
    static Map<String, String> profileOnly(Map<String, String> environment) {
        Map<String, String> rest = new HashMap<>(environment);
        List.of(
                        "AWS_ENDPOINT_URL_S3",
                        "AWS_ENDPOINT_URL",
                        "AWS_REGION",
                        "AWS_DEFAULT_REGION",
                        "AWS_CA_BUNDLE")
                .forEach(rest::remove);
        return rest;
    }

    private Optional<URI> endpointIn(String variable) {
        return variable(variable).map(text -> S3Endpoint.parseUrl(variable, text));
    }

    /**
     * Returns the endpoint, or empty if nothing names one.
     *
     * @throws OperatorException if a selected profile has none, or a variable for either is empty
     */
    Optional<URI> endpoint() {
        Optional<URI> found =
                Optional.ofNullable(given.endpoint())
                        .map(text -> S3Endpoint.parseUrl("endpoint", text))
                        .or(() -> endpointIn("AWS_ENDPOINT_URL_S3"))
                        .or(() -> endpointIn("AWS_ENDPOINT_URL"))
                        .or(() ->
                                property("services")
                                        .flatMap(name -> profiles.getSection("services", name))
                                        .flatMap(services -> services.property("s3.endpoint_url"))
                                        .or(() -> property("endpoint_url"))
                                        .map(text -> S3Endpoint.parseUrl("endpoint_url", text)));
        if (found.isPresent()) {
            return found;
        }
        // Otherwise a command that is meant for another cluster would run on the local one.
        if (given.profile() != null || variable("AWS_PROFILE").isPresent()) {
            throw new OperatorException(
                    "the profile '%s' has no endpoint_url. Add one, give the endpoint as an option, or select a local cluster with --data"
                            .formatted(profileName));
        }
        for (String name : List.of("AWS_ENDPOINT_URL_S3", "AWS_ENDPOINT_URL", "AWS_PROFILE")) {
            if (environment.containsKey(name)) {
                throw new OperatorException(name + " is empty. Unset it to use the local cluster");
            }
        }
        return found;
    }

    /**
     * Returns the settings for an endpoint. The credentials are looked up when they are first used.
     */
    S3Connection connection(URI endpoint) {
        AwsCredentialsProvider provider =
                given.profile() != null
                        ? ProfileCredentialsProvider.builder()
                                .profileFile(profiles)
                                .profileName(profileName)
                                .build()
                        : DefaultCredentialsProvider.builder()
                                .profileFile(profiles)
                                .profileName(profileName)
                                .build();
        return connection(endpoint, () -> resolve(provider, endpoint));
    }

    /** Returns the settings for an endpoint whose credentials are known. */
    S3Connection connection(URI endpoint, AwsCredentialsProvider credentials) {
        return new S3Connection(
                endpoint,
                Optional.ofNullable(given.region())
                        .or(() -> variable("AWS_REGION"))
                        .or(() -> variable("AWS_DEFAULT_REGION"))
                        .or(() -> property("region"))
                        .orElse(DEFAULT_REGION),
                credentials,
                caBundle().map(S3Connection::readAuthorities).orElse(null));
    }

    Optional<Path> caBundle() {
        return Optional.ofNullable(given.caBundle())
                .or(() ->
                        variable("AWS_CA_BUNDLE")
                                .or(() -> property("ca_bundle"))
                                .map(this::expand));
    }

    private AwsCredentials resolve(AwsCredentialsProvider provider, URI endpoint) {
        try {
            return provider.resolveCredentials();
        } catch (SdkException | IllegalStateException e) {
            throw new OperatorException(
                    given.profile() != null
                            ? "the profile '%s' has no usable credentials. Set its aws_access_key_id and aws_secret_access_key, or check its credential_process"
                                    .formatted(profileName)
                            : "found no credentials for %s. Set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or select a profile"
                                    .formatted(endpoint),
                    e);
        }
    }

    private static void add(ProfileFile.Aggregator files, Path file, ProfileFile.Type type) {
        if (Files.exists(file)) {
            try {
                files.addFile(ProfileFile.builder().content(file).type(type).build());
            } catch (RuntimeException e) {
                throw new OperatorException(
                        "cannot read %s: %s".formatted(file, e.getMessage()), e);
            }
        }
    }

    private Path file(String variable, String name) {
        return expand(variable(variable).orElse("~/.aws/" + name));
    }

    private Path expand(String path) {
        return path.startsWith("~/")
                ? Path.of(
                        variable("HOME").orElse(System.getProperty("user.home")), path.substring(2))
                : Path.of(path);
    }

    private Optional<String> variable(String name) {
        return Optional.ofNullable(environment.get(name)).filter(value -> !value.isBlank());
    }

    private Optional<String> property(String name) {
        return profiles.profile(profileName).flatMap(profile -> profile.property(name));
    }
}
