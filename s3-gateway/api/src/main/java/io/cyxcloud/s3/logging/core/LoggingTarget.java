package io.cyxcloud.s3.logging.core;

import io.cyxcloud.events.object.Acl;
import io.cyxcloud.events.object.Grant;
import io.cyxcloud.events.object.Permission;
import io.cyxcloud.s3.acl.core.AclParser;
import io.cyxcloud.s3.protocol.core.Owner;
import io.cyxcloud.s3.protocol.core.S3Error;
import io.cyxcloud.s3.protocol.core.XmlElement;
import io.cyxcloud.s3.protocol.core.XmlWriter;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The destination of a bucket's server access log.
 *
 * @param prefix the key prefix of log objects
 * @param grants the grants on log objects, in addition to the owner's
 */
public record LoggingTarget(String bucket, String prefix, KeyFormat format, List<Grant> grants) {
    private static final String ROOT = "BucketLoggingStatus";
    private static final Set<String> ELEMENTS =
            Set.of("TargetBucket", "TargetPrefix", "TargetGrants", "TargetObjectKeyFormat");
    private static final Set<Permission> PERMISSIONS =
            EnumSet.of(Permission.READ, Permission.WRITE, Permission.FULL_CONTROL);
    private static final int PREFIX_LENGTH_MAX = 800;

    /** One less than the ACL limit, to leave space for the owner's grant. */
    private static final int GRANTS_MAX = Acl.GRANTS_MAX - 1;

    public LoggingTarget {
        grants = List.copyOf(grants);
    }

    /**
     * The key layout after the prefix: a timestamp, optionally preceded by a path that partitions
     * by date.
     */
    public enum KeyFormat {
        SIMPLE(""),
        BY_DELIVERY("DeliveryTime"),
        /** Each log object contains the requests of a single day. */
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
     * Parses a BucketLoggingStatus. Returns null if logging is disabled.
     *
     * @param owner the owner of both the source and the target bucket
     * @throws io.cyxcloud.s3.protocol.core.S3Exception MalformedXML, or any error from {@link
     *     AclParser#grants}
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
                || !enabled.children().stream().allMatch(part -> ELEMENTS.contains(part.name()))) {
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
                AclParser.grants(element, owner).stream()
                        .filter(grant ->
                                !grant.grantee()
                                        .equals(owner)) // the owner already has full control
                        .toList();
        if (grants.size() > GRANTS_MAX
                || !grants.stream().allMatch(grant -> PERMISSIONS.contains(grant.permission()))) {
            throw S3Error.MALFORMED_XML.failure();
        }
        return grants;
    }

    /**
     * Returns a BucketLoggingStatus document. A null target means that logging is disabled.
     *
     * @param names resolves owner ids to owners
     */
    public static String document(@Nullable LoggingTarget target, Function<String, Owner> names) {
        XmlWriter xml = XmlWriter.document(ROOT);
        if (target != null) {
            xml.open("LoggingEnabled")
                    .text("TargetBucket", target.bucket)
                    .text("TargetPrefix", target.prefix);
            if (!target.grants.isEmpty()) {
                xml.open("TargetGrants");
                AclParser.write(xml, target.grants, names);
                xml.close();
            }
            target.format.write(xml);
        }
        return xml.finish();
    }
}
