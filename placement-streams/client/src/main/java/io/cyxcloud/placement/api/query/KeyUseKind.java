package io.cyxcloud.placement.api.query;

/** The kind of row that holds a wrapped data key. */
public enum KeyUseKind {
    /** An existing version, current or not. */
    VERSION,
    /** An earlier state of a key, which is kept for the history window. */
    HISTORY,
    /** A part of an incomplete multipart upload. */
    UPLOAD
}
