package io.cyxcloud.s3.object;

import io.cyxcloud.events.object.ObjectBody;
import io.cyxcloud.events.object.ObjectVersion;
import io.cyxcloud.s3.encryption.BodyEncryption;
import io.cyxcloud.s3.protocol.core.ChecksumAlgorithm;
import io.cyxcloud.s3.protocol.core.HttpDate;
import io.cyxcloud.s3.protocol.core.S3Error;
import io.cyxcloud.s3.protocol.core.XmlWriter;
import io.cyxcloud.s3.request.OperationHandler;
import io.cyxcloud.s3.request.Reply;
import io.cyxcloud.s3.request.S3Call;
import io.cyxcloud.s3.request.VersionParameter;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** Handles GetObjectAttributes, which returns selected metadata without the object's data. */
public final class GetObjectAttributes implements OperationHandler {
    private static final String ATTRIBUTES_HEADER = "x-amz-object-attributes";
    private static final int PARTS_MAX = 1_000;

    /** The attributes, in response order. */
    private enum Attribute {
        ETAG("ETag"),
        CHECKSUM("Checksum"),
        OBJECT_PARTS("ObjectParts"),
        STORAGE_CLASS("StorageClass"),
        OBJECT_SIZE("ObjectSize"),
        VALUE(AttributeValue.NAME);

        private final String element;

        Attribute(String element) {
            this.element = element;
        }

        static Attribute of(String element) {
            for (Attribute attribute : values()) {
                if (attribute.element.equals(element)) {
                    return attribute;
                }
            }
            throw S3Error.INVALID_ARGUMENT
                    .failure("Invalid attribute name specified.")
                    .with("ArgumentName", ATTRIBUTES_HEADER)
                    .with("ArgumentValue", element);
        }
    }

    @Override
    public Reply handle(S3Call call) {
        Set<Attribute> requested = requestedAttributes(call);
        VersionParameter.Found found = ObjectReads.lookup(call);
        ObjectVersion version = found.row().version();
        // reading the attributes also requires the SSE-C key
        var _ = BodyEncryption.ofStored(call, version);
        Map<String, String> headers = new TreeMap<>(found.header());
        headers.put("Last-Modified", HttpDate.format(version.modifiedMs()));
        XmlWriter xml = XmlWriter.document("GetObjectAttributesResponse");
        for (Attribute attribute : requested) {
            switch (attribute) {
                case ETAG -> xml.text("ETag", version.etag());
                case CHECKSUM -> checksum(version, xml);
                case OBJECT_PARTS -> parts(call, version, xml);
                case STORAGE_CLASS -> xml.text("StorageClass", version.attributes().storageClass());
                case OBJECT_SIZE -> xml.text("ObjectSize", version.sizeBytes());
                case VALUE -> xml.text(AttributeValue.NAME, AttributeValue.encode(call, version));
            }
        }
        return new Reply.Document(200, headers, xml.finish());
    }

    private static Set<Attribute> requestedAttributes(S3Call call) {
        Set<Attribute> requested = EnumSet.noneOf(Attribute.class);
        for (String line : call.headers().all(ATTRIBUTES_HEADER)) {
            for (String name : line.split(",", -1)) {
                if (!name.isBlank()) {
                    requested.add(Attribute.of(name.strip()));
                }
            }
        }
        if (requested.isEmpty()) {
            throw S3Error.INVALID_REQUEST.failure(
                    "The "
                            + ATTRIBUTES_HEADER
                            + " header specifying the attributes to be retrieved is either"
                            + " missing or empty");
        }
        return requested;
    }

    private static void checksum(ObjectVersion version, XmlWriter xml) {
        List<Map.Entry<ChecksumAlgorithm, String>> known = new ArrayList<>();
        new TreeMap<>(version.checksums())
                .forEach((name, value) -> {
                    ChecksumAlgorithm algorithm = ChecksumAlgorithm.ofName(name);
                    if (algorithm != null) {
                        known.add(Map.entry(algorithm, value));
                    }
                });
        if (known.isEmpty()) {
            return;
        }
        xml.open("Checksum");
        known.forEach(one -> xml.text(one.getKey().element(), one.getValue()));
        xml.text("ChecksumType", ChecksumAlgorithm.type(known.getFirst().getValue()).name())
                .close();
    }

    /** Writes one page of the parts of a multipart object. */
    private static void parts(S3Call call, ObjectVersion version, XmlWriter xml) {
        if (!version.etag().contains("-")
                || !(version.body() instanceof ObjectBody.Streamed streamed)) {
            return;
        }
        List<Long> parts = streamed.partLengths();
        int marker = number(call, "x-amz-part-number-marker", 0);
        int max = Math.min(PARTS_MAX, number(call, "x-amz-max-parts", PARTS_MAX));
        int from = Math.min(marker, parts.size());
        int to = (int) Math.min(parts.size(), (long) from + max);
        xml.open("ObjectParts")
                .text("PartsCount", parts.size())
                .text("PartNumberMarker", marker)
                .text("NextPartNumberMarker", to)
                .text("MaxParts", max)
                .text("IsTruncated", to < parts.size());
        for (int i = from; i < to; i++) {
            xml.open("Part");
            partChecksum(version, i, xml);
            xml.text("PartNumber", i + 1L).text("Size", parts.get(i)).close();
        }
        xml.close();
    }

    private static void partChecksum(ObjectVersion version, int index, XmlWriter xml) {
        String checksum = version.content().partChecksum(index);
        if (checksum == null) {
            return;
        }
        for (String name : version.checksums().keySet()) {
            ChecksumAlgorithm algorithm = ChecksumAlgorithm.ofName(name);
            if (algorithm != null) {
                xml.text(algorithm.element(), checksum);
            }
        }
    }

    private static int number(S3Call call, String header, int defaultValue) {
        String text = call.headers().first(header);
        try {
            int number = text == null ? defaultValue : Integer.parseInt(text);
            if (number >= 0) {
                return number;
            }
        } catch (NumberFormatException e) {
            // reported below
        }
        throw S3Error.INVALID_ARGUMENT
                .failure(header + ": expected a non-negative integer")
                .withArgument(header, String.valueOf(text));
    }
}
