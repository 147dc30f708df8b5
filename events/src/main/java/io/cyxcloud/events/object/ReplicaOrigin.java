package io.cyxcloud.events.object;

import io.cyxcloud.events.value.VersionName;

/**
 * The version in another bucket that a replica stands for.
 *
 * @param sequence its position among the versions of the key
 * @param name its S3 version id
 * @param undeleted whether it is instead a deleted version of the same bucket, which is brought
 *     back
 */
public record ReplicaOrigin(long sequence, VersionName name, boolean undeleted) {
    /** Why an undeleted version may not take its position. */
    public static final String HIDES_LATER_WRITE =
            "it would hide an object that was written later; upload that object again, then repeat the undelete";
}
