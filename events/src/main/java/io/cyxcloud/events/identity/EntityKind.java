package io.cyxcloud.events.identity;

/** The kinds of named IAM entity, with their IAM limits. */
public enum EntityKind {
    USER(IdentityLimits.USERS_MAX, IdentityLimits.NAME_CHARS_MAX, 2_048, 0),
    GROUP(300, 128, 5_120, 0),
    ROLE(1_000, 64, 10_240, 2_048),
    /** A managed policy. Its document can be as long as in MinIO, which allows more than IAM. */
    POLICY(1_500, 128, 0, 20_480);

    private final int countMax;
    private final int nameCharsMax;
    private final int inlineCharsMax;
    private final int documentCharsMax;

    EntityKind(int countMax, int nameCharsMax, int inlineCharsMax, int documentCharsMax) {
        this.countMax = countMax;
        this.nameCharsMax = nameCharsMax;
        this.inlineCharsMax = inlineCharsMax;
        this.documentCharsMax = documentCharsMax;
    }

    /** Returns the maximum number of entities of this kind in a cluster. */
    public int countMax() {
        return countMax;
    }

    public int nameCharsMax() {
        return nameCharsMax;
    }

    /** Returns the maximum total length of an entity's inline policies; 0 if this kind has none. */
    public int inlineCharsMax() {
        return inlineCharsMax;
    }

    /** Returns the maximum length of an entity's document; 0 if this kind has none. */
    public int documentCharsMax() {
        return documentCharsMax;
    }

    /** Returns whether policies can grant permissions to entities of this kind. */
    public boolean hasPolicies() {
        return inlineCharsMax > 0;
    }
}
