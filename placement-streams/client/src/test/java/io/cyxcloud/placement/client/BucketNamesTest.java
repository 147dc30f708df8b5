package io.cyxcloud.placement.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.events.object.ObjectCommand.ExpireVersion;
import io.cyxcloud.events.object.ObjectCommand.ForKey;
import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.events.value.CommandId;
import io.cyxcloud.events.value.RequestOrigin;
import io.cyxcloud.events.value.SystemBucket;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class BucketNamesTest {
    private static ExpireVersion command(BucketId bucket) {
        return new ExpireVersion(new CommandId(new UUID(1, 1)), bucket, "k", null);
    }

    @Test
    void listsTheBucketsOnceAlsoForADeletedBucket() {
        var listings = new AtomicInteger();
        var names =
                new BucketNames(() -> {
                    listings.incrementAndGet();
                    return Stream.empty();
                });
        var commands = List.of(command(new BucketId(new UUID(1, 2))), command(SystemBucket.ID));
        for (int i = 0; i < 2; i++) {
            assertThat(names.attribute(commands, _ -> "packing"))
                    .extracting(ForKey::origin)
                    .containsExactly(
                            RequestOrigin.system("packing", ""),
                            RequestOrigin.system("packing", SystemBucket.NAME));
        }
        assertThat(listings).hasValue(1);
    }
}
