package io.cyxcloud.placement.row;

import io.cyxcloud.events.value.VersionId;
import io.cyxcloud.events.value.VersionName;
import io.cyxcloud.events.value.VersionName.ExactVersion;

/**
 * The object that a key had at some cuts of its bucket, before it was changed.
 *
 * @param id its id in the hidden bucket of retained objects
 * @param origin its position in the source
 * @param name its S3 version id in the source
 * @param sizeBytes its size, including its annotations
 * @param charged whether it counts against the source's quota, because a snapshot needs it
 */
public record RetainedRow(
        VersionId id, ExactVersion origin, VersionName name, long sizeBytes, boolean charged) {
    public RetainedRow withCharged(boolean value) {
        return new RetainedRow(id, origin, name, sizeBytes, value);
    }
}
