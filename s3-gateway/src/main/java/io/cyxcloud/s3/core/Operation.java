package io.cyxcloud.s3.core;

import java.util.Locale;

/** What a request asks for. */
public enum Operation {
    LIST_BUCKETS,
    CREATE_BUCKET,
    HEAD_BUCKET,
    DELETE_BUCKET,
    GET_BUCKET_LOCATION,
    GET_BUCKET_ACL,
    /** The method says what: get or put. */
    BUCKET_VERSIONING,
    /** The method says what: get, put or delete. */
    BUCKET_TAGGING,
    /** The method says what: get or put. */
    OBJECT_LOCK_CONFIGURATION,
    /** The method says what: get, put or delete. */
    BUCKET_CORS,
    /** The method says what: get, put or delete. */
    BUCKET_LIFECYCLE,
    /** The method says what: get, put or delete. */
    BUCKET_ENCRYPTION,
    /** The method says what: get, put or delete. */
    PUBLIC_ACCESS_BLOCK,
    /** The method says what: get, put or delete. */
    OWNERSHIP_CONTROLS,
    PUT_BUCKET_ACL,
    /** The method says what: get, put or delete. */
    BUCKET_POLICY,
    GET_BUCKET_POLICY_STATUS,
    /** The method says what: get or put. */
    BUCKET_NOTIFICATION,
    /** The method says what: get or put. */
    BUCKET_LOGGING,
    /** The method says what: get, put or delete. */
    BUCKET_WEBSITE,
    /** The method says what: get, put or delete; without an id, list. */
    BUCKET_INVENTORY,
    /** A setting that no bucket has here: replication and so on. */
    GET_BUCKET_SETTING,
    /** What is said of such a setting may be that it is off: request payment and acceleration. */
    PUT_BUCKET_SETTING,
    LIST_OBJECTS,
    LIST_OBJECTS_V2,
    LIST_OBJECT_VERSIONS,
    LIST_MULTIPART_UPLOADS,
    DELETE_OBJECTS,
    /** An upload by a form: a PutObject once the form is read. */
    POST_OBJECT,
    PUT_OBJECT,
    COPY_OBJECT,
    GET_OBJECT,
    HEAD_OBJECT,
    DELETE_OBJECT,
    GET_OBJECT_ACL,
    PUT_OBJECT_ACL,
    GET_OBJECT_ATTRIBUTES,
    /** The method says what: get, put or delete. */
    OBJECT_TAGGING,
    /** The method says what: get or put. */
    OBJECT_RETENTION,
    /** The method says what: get or put. */
    OBJECT_LEGAL_HOLD,
    CREATE_MULTIPART_UPLOAD,
    UPLOAD_PART,
    UPLOAD_PART_COPY,
    COMPLETE_MULTIPART_UPLOAD,
    ABORT_MULTIPART_UPLOAD,
    LIST_PARTS;

    private final String text = name().toLowerCase(Locale.ROOT);

    /** In access records and metrics: {@code put_object}. */
    public String text() {
        return text;
    }
}
