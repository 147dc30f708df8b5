package io.cyxcloud.cli.transfer;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.cyxcloud.cli.options.EndpointOptions;
import io.cyxcloud.server.error.OperatorException;
import io.cyxcloud.tools.transfer.S3Endpoint;
import io.cyxcloud.tools.transfer.TransferLocation;
import io.cyxcloud.tools.transfer.TransferLocation.Remote;
import java.io.PrintWriter;
import java.net.HttpURLConnection;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;
import software.amazon.awssdk.services.s3.model.HeadObjectResponse;
import software.amazon.awssdk.services.s3.model.Tag;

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
    public Integer call() {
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

    private static ObjectNode fields(Remote object, HeadObjectResponse head) {
        ObjectNode fields =
                JsonNodeFactory.instance
                        .objectNode()
                        .put("bucket", object.bucket())
                        .put("key", object.key())
                        .put("sizeBytes", head.contentLength())
                        .put("time", head.lastModified().toString())
                        .put("etag", head.eTag())
                        .put("versionId", head.versionId())
                        .put(
                                "storageClass",
                                Objects.requireNonNullElse(head.storageClassAsString(), "STANDARD"))
                        .put("contentType", head.contentType())
                        .put("contentEncoding", head.contentEncoding())
                        .put("contentLanguage", head.contentLanguage())
                        .put("contentDisposition", head.contentDisposition())
                        .put("cacheControl", head.cacheControl())
                        .put("expires", head.expiresString())
                        .put("encryption", head.serverSideEncryptionAsString())
                        .put("encryptionKey", head.ssekmsKeyId())
                        .put("expiration", head.expiration())
                        .put("lockMode", head.objectLockModeAsString())
                        .put(
                                "retainUntil",
                                Objects.toString(head.objectLockRetainUntilDate(), null))
                        .put("legalHold", head.objectLockLegalHoldStatusAsString());
        fields.properties().removeIf(field -> field.getValue().isNull());
        new TreeMap<>(head.metadata()).forEach(fields.putObject("metadata")::put);
        return fields;
    }

    private void addTags(ObjectNode fields, S3Endpoint endpoint, Remote object) {
        try {
            List<Tag> tags = endpoint.tags(object, versionId);
            ObjectNode all = fields.putObject("tags");
            tags.forEach(tag -> all.put(tag.key(), tag.value()));
        } catch (OperatorException e) {
            if (S3Endpoint.status(e) != HttpURLConnection.HTTP_FORBIDDEN) {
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
