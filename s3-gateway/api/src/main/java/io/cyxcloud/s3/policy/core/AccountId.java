package io.cyxcloud.s3.policy.core;

import io.cyxcloud.events.checksum.MessageDigests;
import io.cyxcloud.events.identity.Entity;
import io.cyxcloud.events.identity.EntityRow;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Derives the 12-digit account id that ARNs contain from an owner id. Tools validate this format,
 * and S3 Control clients make it part of a host name.
 */
public final class AccountId {
    private static final long COUNT = 1_000_000_000_000L;

    /** The hex digits of the hash that fit a positive long. */
    private static final int HASH_DIGITS = 15;

    private AccountId() {}

    public static String of(String ownerId) {
        long hash = Long.parseLong(MessageDigests.sha256Hex(ownerId), 0, HASH_DIGITS, 16);
        return Long.toString(COUNT + hash % COUNT).substring(1);
    }

    /** Returns whether {@code id} is this owner id or its account id. */
    public static boolean identifies(String id, @Nullable String ownerId) {
        return id.equals(ownerId) || (ownerId != null && isAccountId(id) && id.equals(of(ownerId)));
    }

    /** Returns the ARN of an entity in an account. Built-in policies have those of AWS's own. */
    public static String iamArn(String account, EntityRow row) {
        return BuiltInPolicies.isBuiltIn(row)
                ? "arn:aws:iam::aws:" + resource(row.entity(), row.labels().path())
                : iamArn(account, row.entity(), row.labels().path());
    }

    /** Returns the ARN of an entity in an account, as policies use it to name a user or role. */
    public static String iamArn(String account, Entity entity, String path) {
        return iamArn(account, resource(entity, path));
    }

    private static String resource(Entity entity, String path) {
        return entity.kind().name().toLowerCase(Locale.ROOT) + path + entity.name();
    }

    /** Returns whether the text has the form of an account id. */
    static boolean isAccountId(String text) {
        return text.length() == 12 && text.chars().allMatch(c -> c >= '0' && c <= '9');
    }

    /**
     * Formats an IAM ARN.
     *
     * @param resource such as {@code root} or {@code user/staff/ann}
     */
    public static String iamArn(String ownerId, String resource) {
        return "arn:aws:iam::" + of(ownerId) + ":" + resource;
    }
}
