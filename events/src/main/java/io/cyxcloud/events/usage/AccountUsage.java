package io.cyxcloud.events.usage;

/**
 * One day's usage by a tenant, or one day's service by a disk.
 *
 * @param account owner id of the tenant, or disk id
 * @param byteHours stored bytes times hours, rounded down; object bytes for a tenant, shard bytes
 *     for a disk
 * @param requestCount successful S3 requests for a tenant, gateway reads for a disk
 * @param egressBytes bytes returned by those requests
 */
public record AccountUsage(
        AccountKind kind, String account, long byteHours, long requestCount, long egressBytes) {}
