package io.cyxcloud.events.bucket;

import io.cyxcloud.events.value.Bytes;

/** A configuration document that a bucket is created with. */
public record InitialSetting(BucketSetting setting, Bytes document) {}
