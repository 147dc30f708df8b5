package io.cyxcloud.placement.client;

import io.cyxcloud.events.bucket.BucketSetting;
import io.cyxcloud.events.codec.AvroCodec;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.Quota;
import io.cyxcloud.placement.api.Metadata;

/** Encodes a bucket's quota in the event log's format. */
public final class QuotaDocument {
    private static final AvroCodec<Quota> CODEC = AvroCodec.forEvents(Quota.class);

    private QuotaDocument() {}

    public static Bytes of(Quota quota) {
        return Bytes.copyOf(CODEC.encode(quota));
    }

    public static Quota parse(Bytes document) {
        return CODEC.decode(document.toArray());
    }

    /** Returns the bucket's quota, or {@link Quota#NONE} if it has none. */
    public static Quota read(Metadata metadata, String bucket) {
        return metadata.setting(bucket, BucketSetting.QUOTA)
                .map(row -> parse(row.document()))
                .orElse(Quota.NONE);
    }
}
