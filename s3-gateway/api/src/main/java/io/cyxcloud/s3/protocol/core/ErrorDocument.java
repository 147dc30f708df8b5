package io.cyxcloud.s3.protocol.core;

/** Builds the XML body of an S3 error response. */
public final class ErrorDocument {
    private ErrorDocument() {}

    public static String of(S3Exception failure, String path, String requestId, String hostId) {
        XmlWriter xml =
                XmlWriter.plainDocument("Error")
                        .text("Code", failure.error().code())
                        .text("Message", failure.text());
        failure.details().forEach(xml::text);
        return xml.text("Resource", path)
                .text("RequestId", requestId)
                .text("HostId", hostId)
                .finish();
    }
}
