package io.cyxcloud.cli.transfer;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.cyxcloud.cli.options.EndpointOptions;
import io.cyxcloud.jobs.copy.RemoteBucket;
import io.cyxcloud.jobs.copy.core.ListedKeyVersion;
import io.cyxcloud.jobs.s3client.http.RejectedRequestException;
import io.cyxcloud.runtime.error.OperatorException;
import io.cyxcloud.s3.protocol.core.Headers;
import io.cyxcloud.tools.transfer.S3Endpoint;
import io.cyxcloud.tools.transfer.TransferLocation;
import io.cyxcloud.tools.transfer.TransferLocation.Remote;
import java.io.PrintWriter;
import java.net.HttpURLConnection;
import java.net.ProtocolException;
import java.time.Instant;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Prints an object's metadata. */
@Command(
        name = "stat",
        description = "Show an object's metadata and tags.",
        footer = {"Example:", "  cyxcloud stat s3://photos/2026/cat.jpg"})
@SuppressWarnings("NullAway.Init") // picocli sets the fields
public final class StatCommand implements Callable<Integer> {
    @Parameters(index = "0", paramLabel = "OBJECT", description = "s3://BUCKET/KEY.")
    private String location;

    @Option(
            names = "--version-id",
            paramLabel = "ID",
            description = "A version other than the current one.")
    private @Nullable String versionId;

    @Option(names = "--json", description = "Print the result as a JSON object.")
    private boolean json;

    @Mixin private EndpointOptions options = new EndpointOptions();
    @Spec private CommandSpec spec;

    @Override
    public Integer call() throws ProtocolException {
        Remote object = TransferLocation.remote(location);
        ObjectNode fields;
        try (S3Endpoint endpoint = options.open()) {
            fields = fields(object, endpoint.head(object, versionId));
            addTags(fields, endpoint, object);
        }
        PrintWriter out = spec.commandLine().getOut();
        if (json) {
            out.println(fields);
        } else {
            fields.properties().forEach(field -> print(out, field.getKey(), field.getValue()));
        }
        out.flush();
        return 0;
    }

    private static ObjectNode fields(Remote object, Headers head) throws ProtocolException {
        ListedKeyVersion version = RemoteBucket.described(object.key(), null, head);
        ObjectNode fields =
                JsonNodeFactory.instance
                        .objectNode()
                        .put("bucket", object.bucket())
                        .put("key", object.key())
                        .put("sizeBytes", version.sizeBytes())
                        .put("time", Instant.ofEpochMilli(version.modifiedMs()).toString())
                        .put("etag", head.first("etag"))
                        .put("versionId", head.first("x-amz-version-id"))
                        .put(
                                "storageClass",
                                Objects.requireNonNullElse(
                                        head.first("x-amz-storage-class"), "STANDARD"))
                        .put("contentType", head.first("content-type"))
                        .put("contentEncoding", head.first("content-encoding"))
                        .put("contentLanguage", head.first("content-language"))
                        .put("contentDisposition", head.first("content-disposition"))
                        .put("cacheControl", head.first("cache-control"))
                        .put("expires", head.first("expires"))
                        .put("encryption", head.first("x-amz-server-side-encryption"))
                        .put(
                                "encryptionKey",
                                head.first("x-amz-server-side-encryption-aws-kms-key-id"))
                        .put("expiration", head.first("x-amz-expiration"))
                        .put("lockMode", head.first("x-amz-object-lock-mode"))
                        .put("retainUntil", head.first("x-amz-object-lock-retain-until-date"))
                        .put("legalHold", head.first("x-amz-object-lock-legal-hold"));
        fields.properties().removeIf(field -> field.getValue().isNull());
        ObjectNode metadata = fields.putObject("metadata");
        head.names().stream()
                .filter(name -> name.startsWith("x-amz-meta-"))
                .forEach(name ->
                        metadata.put(name.substring("x-amz-meta-".length()), head.first(name)));
        return fields;
    }

    private void addTags(ObjectNode fields, S3Endpoint endpoint, Remote object) {
        try {
            endpoint.tags(object, versionId).forEach(fields.putObject("tags")::put);
        } catch (OperatorException e) {
            if (RejectedRequestException.statusOf(e) != HttpURLConnection.HTTP_FORBIDDEN) {
                throw e;
            }
            spec.commandLine()
                    .getErr()
                    .println("cyxcloud: the tags are omitted: " + e.getMessage());
        }
    }

    private static void print(PrintWriter out, String name, JsonNode value) {
        if (value.isObject()) {
            value.properties()
                    .forEach(field -> print(out, name + "." + field.getKey(), field.getValue()));
        } else {
            out.printf("%-20s %s%n", name, value.asText());
        }
    }
}
