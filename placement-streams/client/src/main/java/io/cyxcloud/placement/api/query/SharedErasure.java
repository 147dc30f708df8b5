package io.cyxcloud.placement.api.query;

import io.cyxcloud.events.value.ObjectName;

/**
 * A key that keeps bytes of an erased object, because a copy made them share a stream.
 *
 * @param untilMs 0 if a version or an upload keeps them; otherwise the log time at which they leave
 *     the holder's history, Unix ms
 */
public record SharedErasure(ObjectName erased, ObjectName holder, long untilMs) {}
