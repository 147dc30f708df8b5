package io.cyxcloud.placement.api.query;

/**
 * An exception to a replication's recovery point: a version or delete marker that the target does
 * not have as it is here, and that is not tried again by itself.
 *
 * @param versionId its S3 version id
 */
public record ExceptedVersion(String key, String versionId, String reason) {}
