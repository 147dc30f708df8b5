package io.cyxcloud.tools.salvage.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.events.object.ObjectAttributes;
import io.cyxcloud.events.object.ObjectBody;
import io.cyxcloud.events.object.StreamOrigin;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.WrappedKey;
import java.util.List;
import org.junit.jupiter.api.Test;

class KnownVersionsTest {
    private final KnownVersions known = new KnownVersions();

    @Test
    void rulesOutOnlyThePurgedVersions() {
        known.addPurge("photos", "key", 100, List.of(body(2, "rewrapped")));

        assertThat(known.isPurged(found("photos", "key", 1, 100))).isTrue();
        assertThat(known.isPurged(found("photos", "key", 2, 50))).as("still exists").isFalse();
        assertThat(known.isPurged(found("photos", "key", 3, 101))).as("written later").isFalse();
        assertThat(known.isPurged(found("photos", "other", 4, 50))).isFalse();
        assertThat(known.isPurged(found("other", "key", 5, 50))).isFalse();
    }

    @Test
    void aPurgeOutlivesItsBucket() {
        known.addPurge(null, "key", 100, List.of());

        assertThat(known.isPurged(found("photos", "key", 1, 50))).isTrue();
    }

    @Test
    void recognizesAnInlineBodyAfterItsKeyWasWrappedAgain() {
        known.addInline(body(1, "rewrapped").key());

        assertThat(known.isInline(body(1, "first").key())).isTrue();
        assertThat(known.isInline(body(2, "first").key())).isFalse();
    }

    private static FoundVersion found(String bucket, String key, int dataKey, long atMs) {
        var origin = StreamOrigin.of(bucket, key, ObjectAttributes.DEFAULT);
        return new FoundVersion(origin, body(dataKey, "first"), atMs);
    }

    private static ObjectBody.Inline body(int dataKey, String kek) {
        byte[] nonce = new byte[WrappedKey.NONCE_PREFIX_BYTES];
        nonce[0] = (byte) dataKey;
        var key = new WrappedKey(kek, Bytes.copyOf(new byte[60]), Bytes.copyOf(nonce));
        return new ObjectBody.Inline(key, Bytes.copyOf(new byte[17]), 1);
    }
}
