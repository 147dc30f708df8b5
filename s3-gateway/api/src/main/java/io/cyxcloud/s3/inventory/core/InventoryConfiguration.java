package io.cyxcloud.s3.inventory.core;

import io.cyxcloud.s3.protocol.core.S3Error;
import io.cyxcloud.s3.protocol.core.XmlChildren;
import io.cyxcloud.s3.protocol.core.XmlElement;
import io.cyxcloud.s3.protocol.core.XmlWriter;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * One inventory configuration of a bucket.
 *
 * @param id unique within the bucket
 * @param account the target bucket's account as given by the client; only echoed back
 * @param format the format of the data files
 * @param targetPrefix the key prefix of delivered reports, or null
 * @param prefix restricts the report to keys with this prefix; null for all keys
 * @param allVersions whether noncurrent versions and delete markers are included
 * @param fields the optional fields, in S3's order
 */
public record InventoryConfiguration(
        String id,
        boolean enabled,
        @Nullable String account,
        String targetBucket,
        FileFormat format,
        @Nullable String targetPrefix,
        boolean encrypted,
        @Nullable String prefix,
        boolean allVersions,
        List<InventoryField> fields,
        Frequency frequency) {
    static final String ROOT = "InventoryConfiguration";
    private static final String BUCKET_ARN = "arn:aws:s3:::";
    private static final String ID = "[A-Za-z0-9._-]{1,64}";

    public InventoryConfiguration {
        fields = List.copyOf(fields);
    }

    /**
     * Parses a request body.
     *
     * @throws io.cyxcloud.s3.protocol.core.S3Exception MalformedXML; NotImplemented for ORC,
     *     Parquet and SSE-KMS
     */
    public static InventoryConfiguration parse(byte[] document) {
        return of(XmlElement.parse(document, ROOT));
    }

    static InventoryConfiguration of(XmlElement root) {
        XmlChildren.requireOnly(
                root,
                Set.of(
                        "Destination",
                        "IsEnabled",
                        "Filter",
                        "Id",
                        "IncludedObjectVersions",
                        "OptionalFields",
                        "Schedule"));
        XmlElement target =
                XmlChildren.required(
                        XmlChildren.required(root, "Destination"), "S3BucketDestination");
        XmlChildren.requireOnly(
                target, Set.of("AccountId", "Bucket", "Encryption", "Format", "Prefix"));
        XmlElement filter = root.child("Filter");
        return new InventoryConfiguration(
                id(text(root, "Id")),
                parseChoice(text(root, "IsEnabled"), "true", "false"),
                target.childText("AccountId"),
                bucket(target),
                FileFormat.parse(text(target, "Format")),
                target.childText("Prefix"),
                isEncrypted(target.child("Encryption")),
                filter == null ? null : text(filter, "Prefix"),
                parseChoice(text(root, "IncludedObjectVersions"), "All", "Current"),
                fields(root.child("OptionalFields")),
                parseChoice(
                                text(XmlChildren.required(root, "Schedule"), "Frequency"),
                                "Daily",
                                "Weekly")
                        ? Frequency.DAILY
                        : Frequency.WEEKLY);
    }

    private static String text(XmlElement parent, String name) {
        return XmlChildren.required(parent, name).text().strip();
    }

    private static String id(String text) {
        if (!text.matches(ID)) {
            throw S3Error.MALFORMED_XML.failure();
        }
        return text;
    }

    /** Returns true for {@code first} and false for {@code second}. Any other text is malformed. */
    private static boolean parseChoice(String text, String first, String second) {
        if (!text.equals(first) && !text.equals(second)) {
            throw S3Error.MALFORMED_XML.failure();
        }
        return text.equals(first);
    }

    private static String bucket(XmlElement target) {
        String arn = text(target, "Bucket");
        if (!arn.startsWith(BUCKET_ARN)) {
            throw S3Error.MALFORMED_XML.failure();
        }
        return arn.substring(BUCKET_ARN.length());
    }

    private static boolean isEncrypted(@Nullable XmlElement encryption) {
        if (encryption == null) {
            return false;
        }
        if (encryption.child("SSE-KMS") != null) {
            throw S3Error.NOT_IMPLEMENTED.failure(
                    "Inventory reports support only SSE-S3 (AES256) encryption.");
        }
        var _ = XmlChildren.required(encryption, "SSE-S3");
        return true;
    }

    private static List<InventoryField> fields(@Nullable XmlElement fields) {
        Set<InventoryField> selected = EnumSet.noneOf(InventoryField.class);
        if (fields != null) {
            for (XmlElement field : fields.children()) {
                if (!field.name().equals("Field")) {
                    throw S3Error.MALFORMED_XML.failure();
                }
                selected.add(InventoryField.parse(field.text().strip()));
            }
        }
        return List.copyOf(selected);
    }

    /** Returns the configuration as an S3 XML document. */
    public String document() {
        XmlWriter xml = XmlWriter.document(ROOT);
        writeParts(xml);
        return xml.finish();
    }

    /** Writes the configuration as an element of an enclosing document. */
    void write(XmlWriter xml) {
        xml.open(ROOT);
        writeParts(xml);
        xml.close();
    }

    private void writeParts(XmlWriter xml) {
        xml.open("Destination").open("S3BucketDestination");
        writeIfPresent(xml, "AccountId", account);
        xml.text("Bucket", arn()).text("Format", format.text());
        writeIfPresent(xml, "Prefix", targetPrefix);
        if (encrypted) {
            xml.open("Encryption").open("SSE-S3").close().close();
        }
        xml.close().close().text("IsEnabled", enabled);
        if (prefix != null) {
            xml.open("Filter").text("Prefix", prefix).close();
        }
        xml.text("Id", id).text("IncludedObjectVersions", allVersions ? "All" : "Current");
        if (!fields.isEmpty()) {
            xml.open("OptionalFields");
            fields.forEach(field -> xml.text("Field", field.text()));
            xml.close();
        }
        xml.open("Schedule").text("Frequency", frequency.text()).close();
    }

    private static void writeIfPresent(XmlWriter xml, String name, @Nullable String text) {
        if (text != null) {
            xml.text(name, text);
        }
    }

    /** Returns the target bucket's ARN. */
    String arn() {
        return BUCKET_ARN + targetBucket;
    }

    /**
     * Returns whether any selected field is missing from listings and needs a lookup per object.
     */
    public boolean needsVersionLookup() {
        return fields.stream().anyMatch(InventoryField::needsLookup);
    }
}
