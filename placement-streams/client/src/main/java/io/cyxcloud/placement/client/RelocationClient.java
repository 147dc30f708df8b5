package io.cyxcloud.placement.client;

import io.cyxcloud.events.object.ObjectCommand.ForKey;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.placement.api.query.MetadataQuery.FindObjectOutcomes;
import io.cyxcloud.placement.api.query.MetadataQuery.FindPackMembers;
import io.cyxcloud.placement.api.query.MetadataQuery.FindPackedVersions;
import io.cyxcloud.placement.api.query.MetadataQuery.RelocationQuery;
import io.cyxcloud.placement.api.query.MetadataResponse;
import io.cyxcloud.placement.api.query.MetadataResponse.PackMembersResponse;
import io.cyxcloud.placement.api.query.MetadataResponse.StoredVersionsResponse;
import io.cyxcloud.placement.api.query.ObjectReply;
import io.cyxcloud.placement.api.query.PackMember;
import io.cyxcloud.placement.api.query.StoredVersion;
import io.cyxcloud.placement.client.routing.CommandExecutor;
import io.cyxcloud.placement.client.routing.Deadline;
import io.cyxcloud.placement.client.routing.Partitions;
import io.cyxcloud.placement.client.routing.RetryingQueryClient;
import io.cyxcloud.placement.protocol.QueryProtocol;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.ToIntFunction;

/**
 * Runs the packer's bulk calls in batches, each with its own deadline. Blocking and thread-safe.
 */
final class RelocationClient {
    /**
     * A member takes about 70 bytes besides its key. Counting more keeps a query below 256 members,
     * and its response within the limit even if each has 32 KiB of metadata.
     */
    private static final int MEMBER_BYTES = 256;

    private final RetryingQueryClient client;
    private final CommandExecutor commands;
    private final Duration deadline;

    RelocationClient(RetryingQueryClient client, CommandExecutor commands, Duration deadline) {
        this.client = client;
        this.commands = commands;
        this.deadline = deadline;
    }

    <C extends ForKey> List<ObjectReply> execute(List<C> all) {
        List<ObjectReply> replies = new ArrayList<>(all.size());
        for (List<C> batch : batches(all, FindObjectOutcomes.COUNT_MAX, _ -> 1)) {
            Deadline until = Deadline.in(deadline);
            commands.executeAll(batch, until).forEach(reply -> replies.add(until.await(reply)));
        }
        return replies;
    }

    /** The chunk partitions name the members, and the object partitions confirm them. */
    List<StoredVersion> members(List<StreamId> packs) {
        List<PackMember> members = new ArrayList<>();
        byPartition(packs, commands.partitions()::of)
                .forEach((partition, ofPartition) -> {
                    for (List<StreamId> batch :
                            batches(ofPartition, RelocationQuery.COUNT_MAX, _ -> 1)) {
                        Bytes cursor = Bytes.EMPTY;
                        do {
                            PackMembersResponse page =
                                    query(
                                            new FindPackMembers(partition, batch, cursor),
                                            PackMembersResponse.class);
                            members.addAll(page.members());
                            cursor = page.next();
                        } while (cursor.size() > 0);
                    }
                });
        return commands.partitions().routed(count -> versions(members, count));
    }

    private List<StoredVersion> versions(List<PackMember> members, int partitionCount) {
        List<StoredVersion> versions = new ArrayList<>();
        byPartition(members, member -> Partitions.of(member.bucket(), member.key(), partitionCount))
                .forEach((partition, ofPartition) -> {
                    for (List<PackMember> batch :
                            batches(
                                    ofPartition,
                                    QueryProtocol.QUERY_BYTES_MAX,
                                    RelocationClient::queryBytes)) {
                        versions.addAll(
                                query(
                                                new FindPackedVersions(partition, batch),
                                                StoredVersionsResponse.class)
                                        .versions());
                    }
                });
        return versions;
    }

    private <A extends MetadataResponse> A query(RelocationQuery query, Class<A> type) {
        return client.query(query, type, Deadline.in(deadline));
    }

    /** Groups the distinct items. A member that is deleted between two pages appears in both. */
    private static <T> Map<Integer, List<T>> byPartition(
            List<T> items, ToIntFunction<T> partition) {
        Map<Integer, List<T>> groups = new TreeMap<>();
        for (T item : new LinkedHashSet<>(items)) {
            groups.computeIfAbsent(partition.applyAsInt(item), _ -> new ArrayList<>()).add(item);
        }
        return groups;
    }

    private static int queryBytes(PackMember member) {
        return MEMBER_BYTES + 3 * member.key().length(); // UTF-8 has at most 3 bytes per char.
    }

    private static <T> List<List<T>> batches(
            List<T> items, int weightMax, ToIntFunction<T> weight) {
        List<List<T>> batches = new ArrayList<>();
        int sum = weightMax;
        for (T item : items) {
            int added = weight.applyAsInt(item);
            sum += added;
            if (sum > weightMax) {
                batches.add(new ArrayList<>());
                sum = added;
            }
            batches.getLast().add(item);
        }
        return batches;
    }
}
