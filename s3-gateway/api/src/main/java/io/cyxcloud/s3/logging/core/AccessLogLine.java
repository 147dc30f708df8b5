package io.cyxcloud.s3.logging.core;

import io.cyxcloud.events.access.AccessRecord;
import io.cyxcloud.s3.protocol.core.UriCodec;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;

/**
 * Formats a request in S3's server access log format: 26 fields, with a hyphen for each unknown
 * value.
 */
final class AccessLogLine {
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("'['dd/MMM/uuuu:HH:mm:ss Z']'", Locale.ROOT);
    private static final String NONE = "-";

    private AccessLogLine() {}

    /**
     * Returns the log line, including the line terminator.
     *
     * @param owner the id of the bucket owner
     */
    static String format(AccessRecord request, String owner) {
        boolean signed = !request.accessKey().isEmpty();
        // aclRequired
        List<String> fields =
                List.of(
                        owner,
                        request.bucket(),
                        TIME.format(Instant.ofEpochMilli(request.atMs()).atOffset(ZoneOffset.UTC)),
                        orHyphen(request.sourceAddress()),
                        orHyphen(request.requester()),
                        request.requestId(),
                        operation(request),
                        orHyphen(UriCodec.encodePath(request.key())),
                        quoted(request.method() + " " + request.target() + " HTTP/1.1"),
                        Integer.toString(request.status()),
                        orHyphen(request.errorCode()),
                        request.bytesOut() == 0 ? NONE : Long.toString(request.bytesOut()),
                        NONE, // object size
                        Long.toString(request.durationUs() / 1_000),
                        NONE, // turn-around time
                        NONE, // referrer
                        quoted(request.userAgent()),
                        NONE, // version id
                        NONE, // host id
                        signed ? "SigV" + request.signatureVersion() : NONE,
                        NONE, // cipher suite
                        signed ? authentication(request) : NONE,
                        NONE, // host header
                        NONE, // TLS version
                        NONE, // access point
                        NONE);
        return String.join(" ", fields) + "\n";
    }

    private static String authentication(AccessRecord request) {
        return request.target().contains("Signature=") ? "QueryString" : "AuthHeader";
    }

    /** Returns S3's operation name, such as REST.GET.OBJECT. */
    private static String operation(AccessRecord request) {
        return switch (request.operation()) {
            case "copy_object" -> "REST.COPY.OBJECT";
            case "upload_part_copy" -> "REST.COPY.PART";
            case "upload_part" -> "REST.PUT.PART";
            case "create_multipart_upload" -> "REST.POST.UPLOADS";
            case "complete_multipart_upload" -> "REST.POST.UPLOAD";
            case "abort_multipart_upload" -> "REST.DELETE.UPLOAD";
            case "put_object_annotation", "get_object_annotation", "delete_object_annotation" ->
                    "REST." + request.method() + ".OBJECT_ANNOTATION";
            case "list_object_annotations" -> "REST.GET.OBJECT_ANNOTATIONS";
            case "update_object_encryption" -> "REST.PUT.OBJECT_ENCRYPTION";
            case "list_parts" -> "REST.GET.UPLOAD";
            case "list_multipart_uploads" -> "REST.GET.UPLOADS";
            case "delete_objects" -> "REST.POST.MULTI_OBJECT_DELETE";
            default ->
                    "REST." + request.method() + (request.key().isEmpty() ? ".BUCKET" : ".OBJECT");
        };
    }

    private static String orHyphen(String text) {
        return text.isEmpty() ? NONE : text;
    }

    /**
     * Quotes client input, replacing quotes and control characters so that it cannot break the
     * line.
     */
    private static String quoted(String text) {
        StringBuilder out = new StringBuilder("\"");
        text.chars().forEach(c -> out.append(c < ' ' || c == '"' ? '?' : (char) c));
        return out.append('"').toString();
    }
}
