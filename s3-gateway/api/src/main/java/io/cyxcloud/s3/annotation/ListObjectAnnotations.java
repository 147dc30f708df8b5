package io.cyxcloud.s3.annotation;

import io.cyxcloud.events.object.Annotation;
import io.cyxcloud.placement.api.row.AnnotationRow;
import io.cyxcloud.s3.annotation.core.AnnotationNames;
import io.cyxcloud.s3.listing.core.ContinuationToken;
import io.cyxcloud.s3.object.AnnotatedVersion;
import io.cyxcloud.s3.protocol.core.IsoTime;
import io.cyxcloud.s3.protocol.core.ObjectNames;
import io.cyxcloud.s3.protocol.core.XmlWriter;
import io.cyxcloud.s3.request.OperationHandler;
import io.cyxcloud.s3.request.Parameters;
import io.cyxcloud.s3.request.Reply;
import io.cyxcloud.s3.request.S3Call;
import java.util.Comparator;
import java.util.List;

/** Handles ListObjectAnnotations, in the order of the names. */
public final class ListObjectAnnotations implements OperationHandler {
    private static final String RESULTS_MAX = "max-annotation-results";

    @Override
    public Reply handle(S3Call call) {
        ObjectNames.checkKey(call.key());
        String prefix = AnnotationNames.prefix(call.query());
        int countMax = Parameters.count(call.query(), RESULTS_MAX, Annotation.COUNT_MAX);
        if (countMax == 0) {
            throw Parameters.invalid(RESULTS_MAX, "0", RESULTS_MAX + " must be at least 1");
        }
        String token = call.query().first("continuation-token");
        String after = token == null ? "" : ContinuationToken.decode(token);
        AnnotatedVersion version = AnnotatedVersion.of(call, null);
        List<Annotation> matching =
                version.rows().stream()
                        .map(AnnotationRow::annotation)
                        .filter(one -> one.name().startsWith(prefix))
                        .filter(one -> AnnotationNames.ORDER.compare(one.name(), after) > 0)
                        .sorted(Comparator.comparing(Annotation::name, AnnotationNames.ORDER))
                        .toList();
        List<Annotation> page = matching.subList(0, Math.min(countMax, matching.size()));

        XmlWriter xml =
                XmlWriter.document("ListObjectAnnotationsOutput")
                        .text("Bucket", call.bucketName())
                        .text("Key", call.key())
                        .text("AnnotationPrefix", prefix)
                        .text("MaxAnnotationResults", countMax)
                        .text("AnnotationCount", page.size());
        if (token != null) {
            xml.text("ContinuationToken", token);
        }
        if (page.size() < matching.size()) {
            xml.text("NextContinuationToken", ContinuationToken.encode(page.getLast().name()));
        }
        xml.open("Annotations");
        page.forEach(annotation -> writeEntry(annotation, xml));
        return new Reply.Document(
                200, AnnotationHeaders.version(version.found().name()), xml.finish());
    }

    /** The time has whole seconds, like the Last-Modified header. */
    private static void writeEntry(Annotation annotation, XmlWriter xml) {
        xml.open("AnnotationEntry")
                .text("AnnotationName", annotation.name())
                .text("LastModified", IsoTime.formatSeconds(annotation.modifiedMs()))
                .text("ETag", AnnotationHeaders.etag(annotation))
                .text("Size", annotation.sizeBytes());
        annotation.checksums().keySet().forEach(name -> xml.text("ChecksumAlgorithm", name));
        xml.close();
    }
}
