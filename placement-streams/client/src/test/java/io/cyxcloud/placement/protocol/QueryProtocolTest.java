package io.cyxcloud.placement.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.events.chunk.ChunkHealth;
import io.cyxcloud.events.chunk.ChunkLocation;
import io.cyxcloud.events.object.ObjectAttributes;
import io.cyxcloud.events.object.ObjectBody;
import io.cyxcloud.events.object.ObjectContent;
import io.cyxcloud.events.object.ObjectIdentity;
import io.cyxcloud.events.object.ObjectVersion;
import io.cyxcloud.events.object.PackShape;
import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.ChunkId;
import io.cyxcloud.events.value.CommandId;
import io.cyxcloud.events.value.RedundancyScheme;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.events.value.VersionId;
import io.cyxcloud.events.value.VersionName.ExactVersion;
import io.cyxcloud.events.value.WrappedKey;
import io.cyxcloud.placement.api.query.CompactionReason;
import io.cyxcloud.placement.api.query.MetadataQuery;
import io.cyxcloud.placement.api.query.MetadataQuery.FindBacklog;
import io.cyxcloud.placement.api.query.MetadataQuery.FindDueKeyCount;
import io.cyxcloud.placement.api.query.MetadataQuery.FindDueTransitions;
import io.cyxcloud.placement.api.query.MetadataQuery.FindInlineVersions;
import io.cyxcloud.placement.api.query.MetadataQuery.FindPackMembers;
import io.cyxcloud.placement.api.query.MetadataQuery.FindPackedVersions;
import io.cyxcloud.placement.api.query.MetadataQuery.FindPacks;
import io.cyxcloud.placement.api.query.MetadataResponse;
import io.cyxcloud.placement.api.query.MetadataResponse.PackMembersResponse;
import io.cyxcloud.placement.api.query.MetadataResponse.PacksResponse;
import io.cyxcloud.placement.api.query.MetadataResponse.StoredVersionsResponse;
import io.cyxcloud.placement.api.query.MetadataTable;
import io.cyxcloud.placement.api.query.PackCandidate;
import io.cyxcloud.placement.api.query.PackMember;
import io.cyxcloud.placement.api.query.StoredVersion;
import io.cyxcloud.placement.api.row.ObjectRow;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** Tests the packer's queries and their responses in the encoding that the network carries. */
class QueryProtocolTest {
    private static final StreamId PACK = new StreamId(new UUID(0, 1));
    private static final BucketId BUCKET = new BucketId(new UUID(0, 2));
    private static final VersionId VERSION = new VersionId(new UUID(0, 3));
    private static final Bytes CURSOR = Bytes.copyOf(new byte[] {0, -1, 7});
    private static final PackMember MEMBER =
            new PackMember(PACK, BUCKET, "key", new ExactVersion(5, VERSION));

    @Test
    void thePackersQueriesRoundTrip() {
        for (MetadataQuery query :
                List.<MetadataQuery>of(
                        new FindInlineVersions(1, 2, CURSOR, 3),
                        new FindDueTransitions(1, 2, CURSOR),
                        new FindDueKeyCount(1),
                        new FindBacklog(MetadataTable.CHUNKS, 1),
                        new FindPacks(1, CompactionReason.GARBAGE, 2, CURSOR, 3),
                        new FindPackMembers(1, List.of(PACK), CURSOR),
                        new FindPackedVersions(1, List.of(MEMBER)))) {
            assertThat(QueryProtocol.QUERY.decode(QueryProtocol.QUERY.encode(query)))
                    .isEqualTo(query);
        }
    }

    @Test
    void theirResponsesRoundTrip() {
        RedundancyScheme scheme = RedundancyScheme.RS_10_4;
        var key = new WrappedKey("kek", CURSOR, Bytes.copyOf(new byte[8]));
        var shape = new PackShape("STANDARD", List.of("dc1"), scheme, 1_000, 2);
        var location =
                new ChunkLocation(
                        new ChunkId(PACK, 0),
                        "STANDARD",
                        scheme,
                        1_000,
                        scheme.shardSizeBytes(1_000),
                        List.of(),
                        new ChunkHealth(List.of(), 14));
        List<StoredVersion> versions =
                List.of(
                        stored(new ObjectBody.Inline(key, Bytes.copyOf(new byte[17]), 1), 0),
                        stored(new ObjectBody.Packed(PACK, 1, 17, 1, key, 8, shape), 9));
        for (MetadataResponse response :
                List.<MetadataResponse>of(
                        new StoredVersionsResponse(versions, CURSOR),
                        new PacksResponse(List.of(new PackCandidate(location, 1, 2)), CURSOR),
                        new PackMembersResponse(List.of(MEMBER), Bytes.EMPTY))) {
            assertThat(QueryProtocol.RESPONSE.decode(QueryProtocol.RESPONSE.encode(response)))
                    .isEqualTo(response);
        }
    }

    private static StoredVersion stored(ObjectBody body, long removedMs) {
        var version =
                new ObjectVersion(
                        new ObjectIdentity(VERSION, 6),
                        ObjectContent.withoutParts("etag", Map.of(), body),
                        ObjectAttributes.DEFAULT);
        var row =
                new ObjectRow(
                        version, new CommandId(new UUID(0, 4)), null, 5, false, 7, null, null);
        return new StoredVersion(BUCKET, "key", row, removedMs);
    }
}
