package io.cyxcloud.e2e.access;

/** A restriction that a path may have to obey: a column of {@link GuardsIT}. */
enum Guard {
    /** The control, which no path may fail. */
    NONE(""),
    /** The user's policy denies the path's action on its key. */
    IDENTITY_DENY(Guard.DENIED),
    /** The bucket's policy denies it. */
    BUCKET_DENY(Guard.DENIED),
    /** The bucket's policy denies it for the tag that the key has. */
    TAG_DENY(Guard.DENIED),
    /** The action is allowed on all other keys. */
    NO_ALLOW(Guard.DENIED),
    /** The bucket is above its quota. */
    QUOTA("would exceed the quota"),
    /** The key's version has a legal hold. */
    LOCK("(?i)object.?lock|legal hold");

    private static final String DENIED =
            "AccessDenied|Access Denied|HTTP 403$|not allowed to perform|policies do not allow";

    /** A regular expression that the refusal contains. */
    final String refusal;

    Guard(String refusal) {
        this.refusal = refusal;
    }
}
