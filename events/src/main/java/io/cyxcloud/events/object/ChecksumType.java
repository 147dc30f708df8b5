package io.cyxcloud.events.object;

/** How the checksum of a multipart object is computed. */
public enum ChecksumType {
    /** Over the object's bytes, as for a single PUT. */
    FULL_OBJECT,
    /** Over the concatenated part checksums. */
    COMPOSITE
}
