package io.cyxcloud.placement.api.row;

import io.cyxcloud.events.bucket.BucketSetting;
import io.cyxcloud.events.value.Bytes;
import java.util.List;

/**
 * A stored bucket configuration document.
 *
 * @param indexKeys keys under which the bucket is found while it has this document
 */
public record SettingRow(BucketSetting setting, Bytes document, long atMs, List<String> indexKeys) {
    public SettingRow {
        indexKeys = List.copyOf(indexKeys);
    }
}
