package io.cyxcloud.placement.api.query;

import io.cyxcloud.events.value.ObjectName;

/**
 * A key that keeps bytes of a purged object, because a copy made them share a stream.
 *
 * @param untilMs 0 if a version or an upload keeps them; otherwise the log time at which they leave
 *     the holder's history, Unix ms
 */
public record SharedPurge(ObjectName purged, ObjectName holder, long untilMs) {}
