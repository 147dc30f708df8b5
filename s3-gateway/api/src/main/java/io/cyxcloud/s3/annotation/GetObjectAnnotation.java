package io.cyxcloud.s3.annotation;

import io.cyxcloud.events.object.Annotation;
import io.cyxcloud.placement.api.row.AnnotationRow;
import io.cyxcloud.s3.annotation.core.AnnotationNames;
import io.cyxcloud.s3.encryption.BodyEncryption;
import io.cyxcloud.s3.object.AnnotatedVersion;
import io.cyxcloud.s3.object.StoredBody;
import io.cyxcloud.s3.protocol.core.HttpDate;
import io.cyxcloud.s3.protocol.core.ObjectNames;
import io.cyxcloud.s3.protocol.core.S3Error;
import io.cyxcloud.s3.request.Backend;
import io.cyxcloud.s3.request.OperationHandler;
import io.cyxcloud.s3.request.Reply;
import io.cyxcloud.s3.request.S3Call;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;

/** Handles GetObjectAnnotation. */
public final class GetObjectAnnotation implements OperationHandler {
    @Override
    public Reply handle(S3Call call) {
        ObjectNames.checkKey(call.key());
        String name = AnnotationNames.name(call.query());
        AnnotatedVersion version = AnnotatedVersion.of(call, name);
        if (version.rows().isEmpty()) {
            throw S3Error.NO_SUCH_ANNOTATION
                    .failure()
                    .with("Key", call.key())
                    .with("AnnotationName", name);
        }
        AnnotationRow row = version.rows().getFirst();
        Annotation annotation = row.annotation();
        BodyEncryption key = BodyEncryption.ofManaged(call, row.encryption());
        Map<String, String> headers = new TreeMap<>(key.responseHeaders());
        headers.putAll(AnnotationHeaders.version(version.found().name()));
        headers.put("ETag", AnnotationHeaders.etag(annotation));
        headers.put("Last-Modified", HttpDate.format(annotation.modifiedMs()));
        headers.put("content-type", "text/plain; charset=utf-8");
        if ("ENABLED".equalsIgnoreCase(call.headers().first("x-amz-checksum-mode"))) {
            headers.putAll(AnnotationHeaders.checksums(annotation));
        }
        Backend backend = key.backend(); // reports key errors before the headers are sent
        var text = new StoredBody(call.bucketName(), call.key(), row.text(), OptionalLong.empty());
        return new Reply.Content(
                200,
                headers,
                annotation.sizeBytes(),
                sink -> text.read(backend, 0, annotation.sizeBytes(), sink));
    }
}
