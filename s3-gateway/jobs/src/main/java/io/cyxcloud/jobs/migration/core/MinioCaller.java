package io.cyxcloud.jobs.migration.core;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Whom MinIO applies a policy to.
 *
 * @param name the user name that MinIO's conditions see; null if it is the caller's own name here
 * @param type MinIO's value of {@code aws:principaltype}
 * @param bucket the bucket of a bucket policy, otherwise null
 */
public record MinioCaller(@Nullable String name, String type, @Nullable String bucket) {
    public static final MinioCaller USER = new MinioCaller(null, "User", null);

    /** A service account that is a key of its parent here, and so has the parent's name. */
    public static final MinioCaller KEY_OF_USER = new MinioCaller(null, "AssumedRole", null);

    /** The keys that hold the user's name. In MinIO, a user's id is its name. */
    static final Pattern NAME_KEY = Pattern.compile("aws:username|aws:userid|ldap:username");

    private static final Pattern NAME_VARIABLE = Pattern.compile("\\$\\{(" + NAME_KEY + ")}");
    private static final Pattern OTHER_VARIABLE =
            Pattern.compile("\\$\\{(?!(" + NAME_KEY + ")})[^}]*}?");
    private static final Pattern ANY_VARIABLE = Pattern.compile("\\$\\{[^}]*}?");

    /** A service account has its parent's name. */
    public static MinioCaller serviceAccount(String parent, boolean ofRoot) {
        return new MinioCaller(parent, ofRoot ? "Account" : "AssumedRole", null);
    }

    /** MinIO consults a bucket policy only for requests without a signature. */
    public static MinioCaller anonymous(String bucket) {
        return new MinioCaller("", "Anonymous", bucket);
    }

    /** Returns whether every variable in a text has the same value here. */
    boolean resolves(String text) {
        return !unresolved().matcher(text).find();
    }

    /** Rewrites the variables in a text. Each that does not resolve becomes {@code *}. */
    String resolve(String text) {
        String value = name == null ? "${aws:username}" : name.replace("${", "${$}{");
        return NAME_VARIABLE
                .matcher(unresolved().matcher(text).replaceAll("*"))
                .replaceAll(Matcher.quoteReplacement(value));
    }

    private Pattern unresolved() {
        return bucket == null ? OTHER_VARIABLE : ANY_VARIABLE;
    }
}
