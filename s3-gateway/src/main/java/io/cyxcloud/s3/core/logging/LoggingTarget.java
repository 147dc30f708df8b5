package io.cyxcloud.s3.core.logging;

import io.cyxcloud.events.object.AccessList;
import io.cyxcloud.events.object.Grant;
import io.cyxcloud.events.object.Permission;
import io.cyxcloud.s3.core.Owner;
import io.cyxcloud.s3.core.S3Error;
import io.cyxcloud.s3.core.XmlElement;
import io.cyxcloud.s3.core.XmlWriter;
import io.cyxcloud.s3.core.acl.AclGrammar;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Where a bucket's log goes.
 *
 * @param prefix of the keys of log objects
 * @param grants what log objects give to whom beside their owner
 */
public record LoggingTarget(String bucket, String prefix, KeyFormat format, List<Grant> grants) {
    private static final String ROOT = "BucketLoggingStatus";
    private static final Set<String> PARTS =
            Set.of("TargetBucket", "TargetPrefix", "TargetGrants", "TargetObjectKeyFormat");
    private static final Set<Permission> PERMISSIONS =
            EnumSet.of(Permission.READ, Permission.WRITE, Permission.FULL_CONTROL);
    private static final int PREFIX_LENGTH_MAX = 800;

    /** One less than a list has: the owner's is among them. */
    private static final int GRANTS_MAX = AccessList.GRANTS_MAX - 1;

    public LoggingTarget {
        grants = List.copyOf(grants);
    }

    /** What follows the prefix: a time alone, or folders down to the day before it. */
    public enum KeyFormat {
        SIMPLE(""),
        BY_DELIVERY("DeliveryTime"),
        /** Each object has the requests of one day. */
        BY_EVENT("EventTime");

        private final String dateSource;

        KeyFormat(String dateSource) {
            this.dateSource = dateSource;
        }

        private static KeyFormat parse(@Nullable XmlElement format) {
            if (format != null && format.children().size() > 1) {
                throw S3Error.MALFORMED_XML.failure(
                        "Use either SimplePrefix or PartitionedPrefix.");
            }
            XmlElement partitioned = format == null ? null : format.child("PartitionedPrefix");
            if (partitioned == null) {
                return SIMPLE;
            }
            String source = partitioned.childText("PartitionDateSource");
            if (source == null || source.equals(BY_DELIVERY.dateSource)) {
                return BY_DELIVERY;
            }
            if (source.equals(BY_EVENT.dateSource)) {
                return BY_EVENT;
            }
            throw S3Error.MALFORMED_XML.failure();
        }

        private void write(XmlWriter xml) {
            xml.open("TargetObjectKeyFormat");
            if (this == SIMPLE) {
                xml.open("SimplePrefix");
            } else {
                xml.open("PartitionedPrefix").text("PartitionDateSource", dateSource);
            }
        }
    }

    /**
     * Reads a BucketLoggingStatus; null when nothing is to be logged.
     *
     * @param owner of both buckets
     * @throws io.cyxcloud.s3.core.S3Exception MalformedXML, and what {@link AclGrammar#grants}
     *     refuses
     */
    public static @Nullable LoggingTarget parse(byte[] document, String owner) {
        XmlElement root = XmlElement.parse(document, ROOT);
        XmlElement enabled = root.child("LoggingEnabled");
        if (enabled == null) {
            if (!root.children().isEmpty()) {
                throw S3Error.MALFORMED_XML.failure();
            }
            return null;
        }
        String bucket = enabled.childText("TargetBucket");
        String prefix = enabled.childText("TargetPrefix");
        if (bucket == null
                || prefix == null
                || prefix.length() > PREFIX_LENGTH_MAX
                || !enabled.children().stream().allMatch(part -> PARTS.contains(part.name()))) {
            throw S3Error.MALFORMED_XML.failure();
        }
        return new LoggingTarget(
                bucket,
                prefix,
                KeyFormat.parse(enabled.child("TargetObjectKeyFormat")),
                grants(enabled.child("TargetGrants"), owner));
    }

    private static List<Grant> grants(@Nullable XmlElement element, String owner) {
        if (element == null) {
            return List.of();
        }
        List<Grant> grants =
                AclGrammar.grants(element, owner).stream()
                        .filter(grant -> !grant.grantee().equals(owner)) // who has all anyway
                        .toList();
        if (grants.size() > GRANTS_MAX
                || !grants.stream().allMatch(grant -> PERMISSIONS.contains(grant.permission()))) {
            throw S3Error.MALFORMED_XML.failure();
        }
        return grants;
    }

    /**
     * As S3 writes it; null is that nothing is logged.
     *
     * @param names of owners, by their ids
     */
    public static String document(@Nullable LoggingTarget target, Function<String, Owner> names) {
        XmlWriter xml = XmlWriter.document(ROOT);
        if (target != null) {
            xml.open("LoggingEnabled")
                    .text("TargetBucket", target.bucket)
                    .text("TargetPrefix", target.prefix);
            if (!target.grants.isEmpty()) {
                xml.open("TargetGrants");
                AclGrammar.write(xml, target.grants, names);
                xml.close();
            }
            target.format.write(xml);
        }
        return xml.finish();
    }
}
