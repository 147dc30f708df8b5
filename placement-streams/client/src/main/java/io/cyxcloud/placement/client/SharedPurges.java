package io.cyxcloud.placement.client;

import io.cyxcloud.events.object.ObjectCommand.AdvancePurge;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.CommandId;
import io.cyxcloud.events.value.ObjectName;
import io.cyxcloud.placement.api.Metadata;
import io.cyxcloud.placement.api.query.MetadataQuery.FindSharedPurges;
import io.cyxcloud.placement.api.query.MetadataResponse.SharedPurgesResponse;
import io.cyxcloud.placement.api.query.SharedPurge;
import io.cyxcloud.placement.client.routing.Deadline;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Finds the copies that keep bytes of purged objects. Blocking and thread-safe. */
public final class SharedPurges {
    /** Bounds memory. */
    private static final int RESULTS_MAX = 10_000;

    private static final Duration WAIT_MAX = Duration.ofMinutes(1);
    private static final Duration POLL_EVERY = Duration.ofMillis(100);

    private SharedPurges() {}

    /**
     * Fences the copies in flight in every object partition, and returns up to 10,000 keys that
     * hold streams of purged objects. Because of the fence, an empty result is final for all
     * earlier purges, and the deletion of their streams begins.
     *
     * @param purged the purged key; null for all keys
     * @throws io.cyxcloud.placement.api.MetadataUnavailableException if a partition does not
     *     respond in time; repeating is safe
     */
    public static List<SharedPurge> find(
            Metadata metadata, PurgeClient client, @Nullable ObjectName purged) {
        List<Long> fence =
                metadata.appendToAll(new AdvancePurge(new CommandId(UUID.randomUUID()), 0, -1));
        // The partitions of an unfinished growth have no streams, and receive no fence.
        int partitionCount = Math.min(fence.size(), metadata.chunkPartitions());
        Map<List<ObjectName>, SharedPurge> found = new LinkedHashMap<>();
        for (int partition = 0; partition < partitionCount; partition++) {
            Bytes cursor = Bytes.EMPTY;
            do {
                SharedPurgesResponse page =
                        pageAfter(fence, client, new FindSharedPurges(partition, purged, cursor));
                for (SharedPurge one : page.shared()) {
                    found.merge(
                            List.of(one.purged(), one.holder()), one, SharedPurges::longerLived);
                    if (found.size() == RESULTS_MAX) {
                        return List.copyOf(found.values());
                    }
                }
                cursor = page.next();
            } while (cursor.size() > 0);
        }
        return List.copyOf(found.values());
    }

    /** Repeats the query until the chunk partition has folded the fence. */
    private static SharedPurgesResponse pageAfter(
            List<Long> fence, PurgeClient client, FindSharedPurges query) {
        Deadline deadline = Deadline.in(WAIT_MAX);
        while (true) {
            SharedPurgesResponse page = client.shared(query);
            List<Long> folded = page.trimOffsets();
            if (folded.size() >= fence.size()
                    && IntStream.range(0, fence.size())
                            .allMatch(p -> folded.get(p) >= fence.get(p))) {
                return page;
            }
            deadline.sleep(POLL_EVERY);
        }
    }

    private static SharedPurge longerLived(SharedPurge one, SharedPurge other) {
        return one.untilMs() == 0 || (other.untilMs() != 0 && one.untilMs() > other.untilMs())
                ? one
                : other;
    }
}
