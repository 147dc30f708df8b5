package io.cyxcloud.s3.bucket;

import io.cyxcloud.events.bucket.BucketSetting;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.placement.api.row.BucketRow;
import io.cyxcloud.s3.protocol.core.XmlChildren;
import io.cyxcloud.s3.protocol.core.XmlElement;
import io.cyxcloud.s3.protocol.core.XmlWriter;
import io.cyxcloud.s3.request.BucketSettingHandler;
import io.cyxcloud.s3.request.DefaultStorageClasses;
import io.cyxcloud.s3.request.OperationHandler;
import io.cyxcloud.s3.request.Reply;
import io.cyxcloud.s3.request.S3Call;
import java.io.IOException;
import java.nio.charset.StandardCharsets;

/** Handles GetBucketDefaultStorageClass and PutBucketDefaultStorageClass. */
public final class DefaultStorageClassHandler implements OperationHandler {
    private static final int DOCUMENT_BYTES_MAX = 4 << 10;
    private static final String ROOT = "DefaultStorageClassConfiguration";
    private static final String ELEMENT = "DefaultStorageClass";

    @Override
    public Reply handle(S3Call call) throws IOException {
        BucketRow bucket = call.bucketRow();
        if (call.head().method().equals("GET")) {
            String name = DefaultStorageClasses.read(call.backend().metadata(), bucket.name());
            return Reply.xml(XmlWriter.document(ROOT).text(ELEMENT, name).finish());
        }
        XmlElement root = XmlElement.parse(call.document(DOCUMENT_BYTES_MAX), ROOT);
        String name =
                call.backend()
                        .classes()
                        .checked(XmlChildren.required(root, ELEMENT).text().strip());
        BucketSettingHandler.set(
                call,
                bucket,
                BucketSetting.DEFAULT_STORAGE_CLASS,
                Bytes.copyOf(name.getBytes(StandardCharsets.UTF_8)));
        return Reply.empty(200);
    }
}
