package io.cyxcloud.cli.transfer;

import io.cyxcloud.cli.options.EndpointOptions;
import io.cyxcloud.jobs.s3client.http.S3Request;
import io.cyxcloud.runtime.config.ConfigValue;
import io.cyxcloud.runtime.error.OperatorException;
import io.cyxcloud.s3.protocol.core.Headers;
import io.cyxcloud.s3.protocol.core.RequestHead;
import io.cyxcloud.tools.transfer.S3Connection;
import io.cyxcloud.tools.transfer.TransferLocation;
import java.net.URI;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Signs a URL. It sends no request. */
@Command(
        name = "presign",
        description = "Print a temporary URL for an object.",
        footer = {
            "The URL has the permissions of the key that signs it, and stops working with that key.",
            "Examples:",
            "  cyxcloud presign --expires 7d s3://photos/2026/cat.jpg",
            "  cyxcloud presign --put s3://photos/inbox/dog.jpg"
        })
@SuppressWarnings("NullAway.Init") // picocli sets the fields
public final class PresignCommand implements Callable<Integer> {
    /** The limit of Signature Version 4. */
    private static final Duration VALIDITY_MAX = Duration.ofDays(7);

    @Parameters(index = "0", paramLabel = "OBJECT", description = "s3://BUCKET/KEY.")
    private String location;

    @Option(
            names = "--version-id",
            paramLabel = "ID",
            description = "A version other than the current one.")
    private @Nullable String versionId;

    @Option(
            names = "--expires",
            paramLabel = "TIME",
            defaultValue = "1h",
            description = "Validity, from 1s to 7d (default: ${DEFAULT-VALUE}).")
    private String expires;

    @Option(names = "--put", description = "Sign an upload instead of a download.")
    private boolean put;

    @Mixin private EndpointOptions options = new EndpointOptions();
    @Spec private CommandSpec spec;

    @Override
    public Integer call() {
        S3Request request =
                TransferLocation.remote(location).request(put ? "PUT" : "GET", versionId);
        if (put && versionId != null) {
            throw new OperatorException("--put cannot be combined with --version-id");
        }
        Duration validity = validity();
        S3Connection connection = options.publicConnection();
        URI endpoint = connection.endpoint();
        // Clients leave a standard port out of the Host header.
        String host =
                endpoint.getAuthority()
                        .replaceFirst(endpoint.getScheme().equals("https") ? ":443$" : ":80$", "");
        RequestHead head =
                RequestHead.of(
                        request.method(),
                        request.target(endpoint),
                        Headers.of(Map.of("host", host)));
        String query =
                connection
                        .signer("s3")
                        .presign(head, validity.toSeconds(), System.currentTimeMillis());
        spec.commandLine()
                .getOut()
                .println(endpoint.getScheme() + "://" + host + head.rawPath() + "?" + query);
        spec.commandLine().getOut().flush();
        return 0;
    }

    private Duration validity() {
        String problem =
                "--expires " + expires + ": expected a duration from 1s to 7d, such as 15m";
        try {
            Duration validity = ConfigValue.duration(expires);
            if (validity.toSeconds() < 1 || validity.compareTo(VALIDITY_MAX) > 0) {
                throw new OperatorException(problem);
            }
            return validity;
        } catch (IllegalArgumentException e) {
            throw new OperatorException(problem, e);
        }
    }
}
