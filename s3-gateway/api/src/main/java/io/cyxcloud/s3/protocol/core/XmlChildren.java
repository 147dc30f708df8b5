package io.cyxcloud.s3.protocol.core;

import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Reads and validates the children of an XML element. Schema violations fail with MalformedXML. */
public final class XmlChildren {
    private XmlChildren() {}

    /** Rejects unknown and repeated children. Only lifecycle transitions may repeat. */
    public static void requireOnly(XmlElement parent, Set<String> names) {
        Set<String> seen = new HashSet<>();
        for (XmlElement child : parent.children()) {
            boolean isNew = seen.add(child.name()) || child.name().endsWith("Transition");
            if (!isNew || !names.contains(child.name())) {
                throw S3Error.MALFORMED_XML.failure();
            }
        }
    }

    public static XmlElement required(XmlElement parent, String name) {
        XmlElement child = parent.child(name);
        if (child == null) {
            throw S3Error.MALFORMED_XML.failure();
        }
        return child;
    }

    public static long number(XmlElement parent, String name) {
        try {
            return Long.parseLong(required(parent, name).text().strip());
        } catch (NumberFormatException e) {
            throw S3Error.MALFORMED_XML.failure();
        }
    }

    /** Returns the child's numeric value, or null if the child is absent. */
    public static @Nullable Long numberIfAny(XmlElement parent, String name) {
        return parent.child(name) == null ? null : Long.valueOf(number(parent, name));
    }
}
