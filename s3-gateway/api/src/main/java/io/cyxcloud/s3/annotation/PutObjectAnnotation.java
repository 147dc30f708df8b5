package io.cyxcloud.s3.annotation;

import io.cyxcloud.events.object.Annotation;
import io.cyxcloud.events.object.ObjectBody;
import io.cyxcloud.events.object.ObjectCommand.PutAnnotation;
import io.cyxcloud.events.value.VersionName;
import io.cyxcloud.placement.api.row.ObjectRow;
import io.cyxcloud.s3.annotation.core.AnnotationNames;
import io.cyxcloud.s3.body.RequestBody;
import io.cyxcloud.s3.body.Upload;
import io.cyxcloud.s3.encryption.BodyEncryption;
import io.cyxcloud.s3.lock.core.LockParser;
import io.cyxcloud.s3.object.ObjectBodies;
import io.cyxcloud.s3.object.VersionUpdate;
import io.cyxcloud.s3.protocol.core.ChecksumAlgorithm;
import io.cyxcloud.s3.protocol.core.ObjectNames;
import io.cyxcloud.s3.protocol.core.XmlWriter;
import io.cyxcloud.s3.request.Backend;
import io.cyxcloud.s3.request.OperationHandler;
import io.cyxcloud.s3.request.Reply;
import io.cyxcloud.s3.request.S3Call;
import io.cyxcloud.s3.request.VersionParameter;
import java.io.IOException;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Handles PutObjectAnnotation. Stores the text like a small object, and then commits it. */
public final class PutObjectAnnotation implements OperationHandler {
    @Override
    public Reply handle(S3Call call) throws IOException {
        ObjectNames.checkKey(call.key());
        String name = AnnotationNames.name(call.query());
        Write write = new Write(call, name);
        VersionName version = VersionUpdate.run(call, write);
        Stored stored = Objects.requireNonNull(write.stored);
        Map<String, String> headers = AnnotationHeaders.checksums(stored.annotation());
        headers.put("ETag", AnnotationHeaders.etag(stored.annotation()));
        headers.putAll(AnnotationHeaders.version(version));
        headers.putAll(stored.key().responseHeaders());
        return new Reply.Document(
                200,
                headers,
                XmlWriter.document("PutObjectAnnotationOutput")
                        .text("Key", call.key())
                        .text("AnnotationName", name)
                        .finish());
    }

    private record Stored(Annotation annotation, BodyEncryption key) {
        Stored under(BodyEncryption other) {
            if (Objects.equals(key.encryption(), other.encryption())) {
                return this;
            }
            ObjectBody body = annotation.body();
            return new Stored(
                    annotation.withBody(body.withRewrapped(key.rewrap(body.dataKeys(), other))),
                    other);
        }
    }

    /** The first attempt stores the text. Later ones reuse it, with the key that they find. */
    private static final class Write implements VersionUpdate.Attempt {
        private final S3Call call;
        private final String name;
        private @Nullable Stored stored;

        Write(S3Call call, String name) {
            this.call = call;
            this.name = name;
        }

        @Override
        public PutAnnotation prepare(ObjectRow row) throws IOException {
            AnnotationHeaders.checkCondition(call, row);
            BodyEncryption key =
                    BodyEncryption.ofManaged(call, row.version().attributes().encryption());
            Stored text =
                    stored == null
                            ? new Stored(
                                    store(key.backend(), row.version().attributes().storageClass()),
                                    key)
                            : stored.under(key);
            stored = text;
            return new PutAnnotation(
                    call.backend().commandId(),
                    call.bucket(),
                    call.key(),
                    VersionParameter.of(call.query()),
                    row.id(),
                    text.annotation(),
                    key.encryption(),
                    LockParser.bypassesGovernance(call.headers()));
        }

        private Annotation store(Backend backend, String storageClass) throws IOException {
            Upload upload = call.upload();
            if (upload.algorithm() == null) {
                upload.compute(ChecksumAlgorithm.DEFAULT);
            }
            boolean isKnown = upload.lengthBytes() != RequestBody.UNKNOWN_LENGTH;
            if (isKnown) {
                AnnotationText.checkSize(upload.lengthBytes());
                call.reserveQuota(0, upload.lengthBytes());
            }
            AnnotationText text = new AnnotationText(upload);
            ObjectBody body =
                    ObjectBodies.store(
                            backend, call.placement(storageClass), text, upload.lengthBytes());
            Upload.Digests digests = upload.finish();
            text.finish();
            if (!isKnown) {
                call.reserveQuota(0, upload.lengthBytes());
            }
            return new Annotation(
                    backend.versionId(),
                    name,
                    digests.md5(),
                    backend.nowMs().getAsLong(),
                    storageClass,
                    digests.checksums(),
                    body);
        }
    }
}
