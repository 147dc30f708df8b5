package io.cyxcloud.placement.api.query;

import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.events.value.VersionName.ExactVersion;

/** A version, existing or in the history, whose bytes are in a pack. */
public record PackMember(StreamId pack, BucketId bucket, String key, ExactVersion version) {}
