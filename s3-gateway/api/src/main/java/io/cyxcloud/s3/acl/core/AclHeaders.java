package io.cyxcloud.s3.acl.core;

import io.cyxcloud.events.object.Acl;
import io.cyxcloud.events.object.Grant;
import io.cyxcloud.events.object.Permission;
import io.cyxcloud.s3.protocol.core.Headers;
import io.cyxcloud.s3.protocol.core.S3Error;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Parses the ACL that a write requests through x-amz-acl and x-amz-grant-*. */
public final class AclHeaders {
    private static final String CANNED = "x-amz-acl";

    /** Sorted in the order in which the grants are listed. */
    private static final SortedMap<String, Permission> GRANTS =
            Collections.unmodifiableSortedMap(
                    new TreeMap<>(
                            Map.of(
                                    "x-amz-grant-full-control", Permission.FULL_CONTROL,
                                    "x-amz-grant-read", Permission.READ,
                                    "x-amz-grant-read-acp", Permission.READ_ACP,
                                    "x-amz-grant-write", Permission.WRITE,
                                    "x-amz-grant-write-acp", Permission.WRITE_ACP)));

    private AclHeaders() {}

    /** Returns whether any ACL header is present. */
    public static boolean areGiven(Headers headers) {
        return headers.has(CANNED) || GRANTS.keySet().stream().anyMatch(headers::has);
    }

    /** Returns whether the headers request the canned ACL {@code private} and no grants. */
    public static boolean isPrivate(Headers headers) {
        return CannedAcl.PRIVATE.equals(headers.first(CANNED))
                && GRANTS.keySet().stream().noneMatch(headers::has);
    }

    /** Returns whether the headers request a public canned ACL and no grants. */
    public static boolean isPublic(Headers headers) {
        return CannedAcl.PUBLIC.contains(String.valueOf(headers.first(CANNED)))
                && GRANTS.keySet().stream().noneMatch(headers::has);
    }

    /** Returns whether x-amz-acl is {@code bucket-owner-full-control}. */
    public static boolean grantBucketOwnerFullControl(Headers headers) {
        return CannedAcl.BUCKET_OWNER_FULL_CONTROL.equals(headers.first(CANNED));
    }

    /**
     * Rejects ACL headers on a bucket with ACLs disabled. An ACL that grants access only to the
     * bucket owner is accepted, because it changes nothing and many clients send it by default.
     *
     * @param byOwner whether the bucket owner sent the request, in which case {@code private} is
     *     accepted too
     * @throws io.cyxcloud.s3.protocol.core.S3Exception AccessControlListNotSupported
     */
    public static void requireNone(Headers headers, boolean byOwner) {
        boolean granted = GRANTS.keySet().stream().anyMatch(headers::has);
        boolean ownerOnly =
                grantBucketOwnerFullControl(headers)
                        || (byOwner && CannedAcl.PRIVATE.equals(headers.first(CANNED)));
        if (granted || (headers.has(CANNED) && !ownerOnly)) {
            throw S3Error.ACCESS_CONTROL_LIST_NOT_SUPPORTED.failure();
        }
    }

    /**
     * Returns the requested ACL, or null if there are no ACL headers.
     *
     * @param owner the resource's owner
     * @param bucketOwner the bucket's owner; equals {@code owner} for a bucket ACL
     * @throws io.cyxcloud.s3.protocol.core.S3Exception InvalidRequest, InvalidArgument,
     *     NotImplemented, UnresolvableGrantByEmailAddress
     */
    public static @Nullable Acl acl(Headers headers, String owner, String bucketOwner) {
        String canned = headers.first(CANNED);
        List<Grant> granted = new ArrayList<>();
        GRANTS.forEach((header, permission) ->
                headers.all(header)
                        .forEach(value -> addAll(granted, header, value, permission, owner)));
        if (canned == null) {
            return granted.isEmpty() ? null : acl(owner, granted);
        }
        if (!granted.isEmpty()) {
            throw S3Error.INVALID_REQUEST.failure(
                    "Specifying both Canned ACLs and Header Grants is not allowed");
        }
        return acl(owner, CannedAcl.grants(canned, owner, bucketOwner));
    }

    /** Builds an ACL, enforcing the limit on the number of grants. */
    static Acl acl(String owner, List<Grant> grants) {
        if (grants.size() > Acl.GRANTS_MAX) {
            throw S3Error.INVALID_REQUEST.failure(
                    "An access control list has at most " + Acl.GRANTS_MAX + " grants");
        }
        return new Acl(owner, grants);
    }

    /** Parses a grantee list of the form {@code id="...", uri="..."}. */
    private static void addAll(
            List<Grant> grants, String name, String header, Permission permission, String owner) {
        for (String item : header.split(",", -1)) {
            int equals = item.indexOf('=');
            String kind = equals < 0 ? "" : item.substring(0, equals).strip();
            String value = item.substring(equals + 1).strip();
            boolean quoted = value.length() >= 2 && value.startsWith("\"") && value.endsWith("\"");
            String bare = quoted ? value.substring(1, value.length() - 1) : value;
            grants.add(new Grant(grantee(name, kind, bare, owner), permission));
        }
    }

    private static String grantee(String header, String kind, String value, String owner) {
        return switch (kind) {
            case "id" -> Grantees.ofId(value, owner);
            case "uri" -> Grantees.ofUri(value);
            case "emailAddress" ->
                    throw S3Error.UNRESOLVABLE_GRANT_BY_EMAIL_ADDRESS
                            .failure()
                            .with("EmailAddress", value);
            default ->
                    throw S3Error.INVALID_ARGUMENT
                            .failure("Argument format not recognized")
                            .withArgument(header, kind + "=" + value);
        };
    }
}
