package io.cyxcloud.events.bucket;

import io.cyxcloud.events.value.Bytes;
import java.util.List;

/**
 * A configuration document that a bucket is created with.
 *
 * @param indexKeys as in {@link BucketCommand.ConfigureBucket}
 */
public record InitialSetting(BucketSetting setting, Bytes document, List<String> indexKeys) {
    public InitialSetting {
        indexKeys = List.copyOf(indexKeys);
    }
}
