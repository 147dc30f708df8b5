package io.cyxcloud.events.object;

import io.cyxcloud.events.value.Retention;
import io.cyxcloud.events.value.StorageClass;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What a writer sets on a version besides its content. Code that only carries attributes passes
 * this value whole, and code that derives one version from another uses {@link AttributePath}.
 *
 * @param headers stored HTTP headers such as content-type and cache-control, by lower-case name
 * @param userMetadata user metadata by lower-case name, without the {@code x-amz-meta-} prefix
 * @param tags object tags, at most 10
 * @param retention object lock retention; null for none, or in a write for the bucket's default
 * @param legalHold whether a legal hold prevents deletion
 * @param acl owner and grants; null for access by the bucket owner only
 * @param encryption the key that wraps the data keys; null for the cluster's default key
 * @param legalHoldOff whether the legal hold was set to OFF, which S3 distinguishes from never set
 */
public record ObjectAttributes(
        String storageClass,
        Map<String, String> headers,
        Map<String, String> userMetadata,
        Map<String, String> tags,
        @Nullable Retention retention,
        boolean legalHold,
        @Nullable Acl acl,
        @Nullable Encryption encryption,
        boolean legalHoldOff) {
    /** The header with the location to which website requests for the object are redirected. */
    public static final String REDIRECT = "x-amz-website-redirect-location";

    /** The attributes of a version whose writer sets none. */
    public static final ObjectAttributes DEFAULT =
            new ObjectAttributes(
                    StorageClass.STANDARD.name(),
                    Map.of(),
                    Map.of(),
                    Map.of(),
                    null,
                    false,
                    null,
                    null,
                    false);

    public ObjectAttributes {
        headers = Map.copyOf(headers);
        userMetadata = Map.copyOf(userMetadata);
        tags = Map.copyOf(tags);
    }

    /** Returns whether there is a legal hold or a retention, even one that has ended. */
    public boolean hasLock() {
        return retention != null || legalHold;
    }

    /** Returns whether a legal hold was ever set, to ON or OFF. */
    public boolean hasLegalHoldStatus() {
        return legalHold || legalHoldOff;
    }

    /** Returns these attributes with other headers and user metadata. */
    public ObjectAttributes withMetadata(Map<String, String> system, Map<String, String> user) {
        return new ObjectAttributes(
                storageClass,
                system,
                user,
                tags,
                retention,
                legalHold,
                acl,
                encryption,
                legalHoldOff);
    }

    public ObjectAttributes withStorageClass(String value) {
        return new ObjectAttributes(
                value,
                headers,
                userMetadata,
                tags,
                retention,
                legalHold,
                acl,
                encryption,
                legalHoldOff);
    }

    public ObjectAttributes withTags(Map<String, String> value) {
        return new ObjectAttributes(
                storageClass,
                headers,
                userMetadata,
                value,
                retention,
                legalHold,
                acl,
                encryption,
                legalHoldOff);
    }

    public ObjectAttributes withRetention(@Nullable Retention value) {
        return new ObjectAttributes(
                storageClass,
                headers,
                userMetadata,
                tags,
                value,
                legalHold,
                acl,
                encryption,
                legalHoldOff);
    }

    public ObjectAttributes withLegalHold(boolean value) {
        return new ObjectAttributes(
                storageClass,
                headers,
                userMetadata,
                tags,
                retention,
                value,
                acl,
                encryption,
                !value);
    }

    public ObjectAttributes withAcl(@Nullable Acl value) {
        return new ObjectAttributes(
                storageClass,
                headers,
                userMetadata,
                tags,
                retention,
                legalHold,
                value,
                encryption,
                legalHoldOff);
    }

    public ObjectAttributes withEncryption(@Nullable Encryption value) {
        return new ObjectAttributes(
                storageClass,
                headers,
                userMetadata,
                tags,
                retention,
                legalHold,
                acl,
                value,
                legalHoldOff);
    }
}
