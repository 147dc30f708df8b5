package io.cyxcloud.placement.client;

import io.cyxcloud.events.bucket.Lifecycle;
import io.cyxcloud.events.codec.AvroCodec;
import io.cyxcloud.events.value.Bytes;

/**
 * Encodes a bucket's lifecycle configuration. It uses the event log's format, because any client
 * may have to forward the rules to object partitions that do not have them yet.
 */
public final class LifecycleDocument {
    private static final AvroCodec<Lifecycle> CODEC = AvroCodec.forEvents(Lifecycle.class);

    private LifecycleDocument() {}

    public static Bytes of(Lifecycle lifecycle) {
        return Bytes.copyOf(CODEC.encode(lifecycle));
    }

    public static Lifecycle read(Bytes document) {
        return CODEC.decode(document.toArray());
    }
}
