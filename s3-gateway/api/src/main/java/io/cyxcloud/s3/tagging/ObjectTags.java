package io.cyxcloud.s3.tagging;

import io.cyxcloud.events.object.ObjectCommand;
import io.cyxcloud.events.value.VersionName;
import io.cyxcloud.placement.api.row.ObjectRow;
import io.cyxcloud.s3.object.ObjectReads;
import io.cyxcloud.s3.protocol.core.ObjectNames;
import io.cyxcloud.s3.protocol.core.S3Exception;
import io.cyxcloud.s3.request.Backend;
import io.cyxcloud.s3.request.OperationHandler;
import io.cyxcloud.s3.request.ReadThrough;
import io.cyxcloud.s3.request.Reply;
import io.cyxcloud.s3.request.S3Call;
import io.cyxcloud.s3.request.S3ErrorMapper;
import io.cyxcloud.s3.request.VersionParameter;
import io.cyxcloud.s3.tagging.core.Tagging;
import java.io.IOException;
import java.util.Map;

/** Handles GetObjectTagging, PutObjectTagging and DeleteObjectTagging. */
public final class ObjectTags implements OperationHandler {
    private static final int DOCUMENT_BYTES_MAX = 64 << 10;

    @Override
    public Reply handle(S3Call call) throws IOException {
        ObjectNames.checkKey(call.key());
        return switch (call.head().method()) {
            case "PUT" ->
                    set(
                            call,
                            Tagging.parse(
                                    call.document(DOCUMENT_BYTES_MAX), Tagging.OBJECT_TAGS_MAX),
                            200);
            case "DELETE" -> set(call, Map.of(), 204);
            default -> {
                VersionParameter.Found found = lookup(call);
                yield new Reply.Document(
                        200,
                        found.header(),
                        Tagging.document(found.row().version().attributes().tags()));
            }
        };
    }

    /** Unlike GetObject, S3 returns 405 for a delete marker even without a version id. */
    private static VersionParameter.Found lookup(S3Call call) {
        try {
            return ObjectReads.lookup(call);
        } catch (S3Exception e) {
            S3Exception shown = call.maskNotFound(e, call.bucketName(), call.key());
            throw "true".equals(shown.headers().get(VersionParameter.MARKER_HEADER))
                    ? VersionParameter.isDeleteMarker().withHeaders(shown.headers())
                    : shown;
        }
    }

    private static Reply set(S3Call call, Map<String, String> tags, int status) {
        Backend backend = call.backend();
        VersionName version = VersionParameter.of(call.query());
        ReadThrough.pull(call);
        ObjectRow tagged = backend.metadata().find(call.bucket(), call.key(), version).row();
        if (tagged != null) {
            call.authorizeFound(tagged.version());
        }
        return new Reply.Empty(
                status,
                VersionParameter.header(
                        S3ErrorMapper.accepted(
                                        call.execute(
                                                new ObjectCommand.TagObject(
                                                        backend.commandId(),
                                                        call.bucket(),
                                                        call.key(),
                                                        version,
                                                        tags,
                                                        backend.nowMs().getAsLong())))
                                .name()));
    }
}
