package io.cyxcloud.events.object;

import io.cyxcloud.events.value.VersionId;

/**
 * What distinguishes a version from the other versions of its key.
 *
 * @param modifiedMs modification time from the gateway's clock, Unix ms
 */
public record ObjectIdentity(VersionId id, long modifiedMs) {}
