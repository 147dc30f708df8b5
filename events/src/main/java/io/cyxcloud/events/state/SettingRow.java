package io.cyxcloud.events.state;

import io.cyxcloud.events.bucket.BucketSetting;
import io.cyxcloud.events.value.Bytes;

/** A stored bucket configuration document. */
public record SettingRow(BucketSetting setting, Bytes document, long atMs) {}
