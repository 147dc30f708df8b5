package io.cyxcloud.events.chunk;

import io.cyxcloud.events.value.DiskId;

/**
 * A disk that stores a shard or was assigned to store it.
 *
 * @param acknowledged whether the disk confirmed that the shard is durable
 */
public record ShardLocation(int index, DiskId disk, boolean acknowledged) {}
