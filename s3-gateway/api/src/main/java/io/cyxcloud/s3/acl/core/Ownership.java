package io.cyxcloud.s3.acl.core;

import io.cyxcloud.s3.protocol.core.S3Error;
import io.cyxcloud.s3.protocol.core.XmlElement;
import io.cyxcloud.s3.protocol.core.XmlWriter;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** S3 Object Ownership, which determines who owns a bucket's objects and whether ACLs apply. */
public enum Ownership {
    /** The bucket owner owns all objects, and ACLs are disabled. */
    BUCKET_OWNER_ENFORCED("BucketOwnerEnforced"),
    /**
     * The bucket owner owns objects written with {@code bucket-owner-full-control}, and the writer
     * owns the rest.
     */
    BUCKET_OWNER_PREFERRED("BucketOwnerPreferred"),
    /** The writer owns the object. */
    OBJECT_WRITER("ObjectWriter");

    private static final String ROOT = "OwnershipControls";

    private final String wireName;

    Ownership(String wireName) {
        this.wireName = wireName;
    }

    public boolean aclsEnabled() {
        return this != BUCKET_OWNER_ENFORCED;
    }

    /** Returns the setting with this S3 name, or null if there is none. */
    public static @Nullable Ownership of(@Nullable String wireName) {
        for (Ownership ownership : values()) {
            if (ownership.wireName.equals(wireName)) {
                return ownership;
            }
        }
        return null;
    }

    /**
     * Parses an OwnershipControls document.
     *
     * @throws io.cyxcloud.s3.protocol.core.S3Exception MalformedXML
     */
    public static Ownership parse(byte[] document) {
        List<XmlElement> rules = XmlElement.parse(document, ROOT).all("Rule");
        Ownership found =
                rules.size() == 1 ? of(rules.getFirst().childText("ObjectOwnership")) : null;
        if (found == null) {
            throw S3Error.MALFORMED_XML.failure();
        }
        return found;
    }

    /** Returns the setting as an OwnershipControls document. */
    public String document() {
        return XmlWriter.document(ROOT).open("Rule").text("ObjectOwnership", wireName).finish();
    }
}
