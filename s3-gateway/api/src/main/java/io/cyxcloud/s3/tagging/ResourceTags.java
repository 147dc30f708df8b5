package io.cyxcloud.s3.tagging;

import io.cyxcloud.events.bucket.BucketSetting;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.placement.api.row.BucketRow;
import io.cyxcloud.s3.operations.core.ControlApi;
import io.cyxcloud.s3.protocol.core.Query;
import io.cyxcloud.s3.protocol.core.S3Error;
import io.cyxcloud.s3.protocol.core.XmlChildren;
import io.cyxcloud.s3.protocol.core.XmlElement;
import io.cyxcloud.s3.protocol.core.XmlWriter;
import io.cyxcloud.s3.request.BucketSettingHandler;
import io.cyxcloud.s3.request.OperationHandler;
import io.cyxcloud.s3.request.Parameters;
import io.cyxcloud.s3.request.Reply;
import io.cyxcloud.s3.request.S3Call;
import io.cyxcloud.s3.tagging.core.Tagging;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Handles S3 Control's operations on the tags of a bucket. They are the tags of PutBucketTagging,
 * but are changed one key at a time.
 */
public final class ResourceTags implements OperationHandler {
    private static final int DOCUMENT_BYTES_MAX = 128 << 10;

    @Override
    public Reply handle(S3Call call) throws IOException {
        BucketRow bucket = call.bucketRow();
        return switch (call.head().method()) {
            case "POST" -> {
                XmlElement request =
                        XmlElement.parse(call.document(DOCUMENT_BYTES_MAX), "TagResourceRequest");
                Map<String, String> added =
                        Tagging.parse(
                                XmlChildren.required(request, "Tags"), Tagging.BUCKET_TAGS_MAX);
                yield change(call, bucket, tags -> tags.putAll(added));
            }
            case "DELETE" -> {
                List<String> keys =
                        call.query().parameters().stream()
                                .filter(parameter -> parameter.name().equals("tagKeys"))
                                .map(Query.Parameter::value)
                                .toList();
                if (keys.isEmpty()) {
                    throw Parameters.invalid("tagKeys", "", "At least one tag key is required.");
                }
                yield change(call, bucket, tags -> keys.forEach(tags::remove));
            }
            default -> list(call, bucket);
        };
    }

    private static Reply list(S3Call call, BucketRow bucket) {
        XmlWriter xml =
                XmlWriter.document("ListTagsForResourceResult", ControlApi.NAMESPACE).open("Tags");
        stored(call, bucket)
                .forEach((key, value) ->
                        xml.open("Tag").text("Key", key).text("Value", value).close());
        return Reply.xml(xml.finish());
    }

    private static Reply change(
            S3Call call, BucketRow first, Consumer<Map<String, String>> change) {
        BucketSettingHandler.update(
                call,
                first,
                BucketSetting.TAGGING,
                List.of(),
                bucket -> {
                    Map<String, String> tags = stored(call, bucket);
                    change.accept(tags);
                    if (tags.size() > Tagging.BUCKET_TAGS_MAX) {
                        throw S3Error.TOO_MANY_TAGS.failure();
                    }
                    return Optional.of(tags)
                            .filter(left -> !left.isEmpty())
                            .map(left ->
                                    Bytes.copyOf(
                                            Tagging.document(left)
                                                    .getBytes(StandardCharsets.UTF_8)));
                });
        return Reply.empty(204);
    }

    private static Map<String, String> stored(S3Call call, BucketRow bucket) {
        return new TreeMap<>(
                call.backend()
                        .metadata()
                        .setting(bucket.name(), BucketSetting.TAGGING)
                        .map(row ->
                                Tagging.parse(row.document().toArray(), Tagging.BUCKET_TAGS_MAX))
                        .orElse(Map.of()));
    }
}
