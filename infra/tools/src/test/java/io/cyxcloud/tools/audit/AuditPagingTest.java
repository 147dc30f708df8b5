package io.cyxcloud.tools.audit;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.backup.files.FileStreamIds;
import io.cyxcloud.backup.files.MemoryDisks;
import io.cyxcloud.backup.format.core.LogId;
import io.cyxcloud.events.chunk.ChunkHealth;
import io.cyxcloud.events.chunk.ChunkLocation;
import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.events.value.ChunkId;
import io.cyxcloud.events.value.ClusterMap;
import io.cyxcloud.events.value.CommandId;
import io.cyxcloud.events.value.RedundancyScheme;
import io.cyxcloud.events.value.StorageClass;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.events.value.SystemBucket;
import io.cyxcloud.events.value.VersionId;
import io.cyxcloud.events.value.VersionName.ExactVersion;
import io.cyxcloud.ingest.keys.FileKeyProvider;
import io.cyxcloud.ingest.keys.KeyRing;
import io.cyxcloud.placement.api.Metadata;
import io.cyxcloud.placement.api.query.MetadataQuery.FindBuckets;
import io.cyxcloud.placement.api.query.MetadataResponse.BucketsResponse;
import io.cyxcloud.placement.api.query.MetadataResponse.StoredPageResponse;
import io.cyxcloud.placement.api.query.PackMember;
import io.cyxcloud.placement.api.query.UploadPage;
import io.cyxcloud.placement.api.query.VersionPage;
import io.cyxcloud.placement.api.query.VersionsQuery;
import io.cyxcloud.placement.api.row.BucketRow;
import io.cyxcloud.placement.api.row.BucketState;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AuditPagingTest {
    private static final int BUCKET_COUNT = 10_500;

    private final TreeMap<String, BucketRow> buckets = new TreeMap<>();
    private final Set<BucketId> listed = new HashSet<>();
    private final List<PackMember> members = new ArrayList<>();
    private final Metadata metadata =
            (Metadata)
                    Proxy.newProxyInstance(
                            Metadata.class.getClassLoader(),
                            new Class<?>[] {Metadata.class},
                            this::invokeMetadata);

    @Test
    @SuppressWarnings("NullAway") // empty buckets and no disks: the shard client is never used
    void everyBucketIsAudited() throws InterruptedException {
        for (int i = 0; i < BUCKET_COUNT; i++) {
            UUID id = new UUID(0, i);
            buckets.put(
                    "b" + i,
                    new BucketRow(
                            "b" + i,
                            new BucketId(id),
                            "",
                            "",
                            0,
                            new BucketState.BucketActive(),
                            new CommandId(id)));
        }
        assertThat(
                        new Audit(metadata, null, () -> ClusterMap.EMPTY, false, _ -> {})
                                .all(new LogId(0, "a"))
                                .complete())
                .isTrue();
        assertThat(listed)
                .as("each with its retained objects")
                .hasSize(2 * (BUCKET_COUNT + 1))
                .contains(SystemBucket.ID);
    }

    /** The metadata fails any query about a single object. */
    @Test
    @SuppressWarnings("NullAway") // the chunks name no disks
    void eachPackIsCheckedOnceEvenIfThereAreMoreThanTheCacheHolds() throws InterruptedException {
        var version = new ExactVersion(0, new VersionId(new UUID(0, 0)));
        for (int i = 0; i < 11_000; i++) {
            members.add(
                    new PackMember(new StreamId(new UUID(0, i)), SystemBucket.ID, "k", version));
        }
        try (Audit audit = new Audit(metadata, null, () -> ClusterMap.EMPTY, false, _ -> {})) {
            Audit.Result result = audit.all(new LogId(0, "a"));

            assertThat(result.findings()).isEmpty();
            assertThat(result.chunks()).isEqualTo(members.size());
        }
    }

    @Test
    @SuppressWarnings("NullAway") // the chunks name no disks
    void onlyTheBackupsOfReplacedLogsMayBeGone(@TempDir Path directory) throws Exception {
        KeyRing keys = FileKeyProvider.open(directory.resolve("master.key"));
        var version = new ExactVersion(0, new VersionId(new UUID(0, 0)));
        for (String name : List.of("logs/000000-a/x", "logs/000001-b/x", "archive/t/0/x")) {
            StreamId stream =
                    new MemoryDisks().write(keys, name, StorageClass.COMPACT, new byte[1]);
            members.add(new PackMember(stream, SystemBucket.ID, name, version));
        }
        assertThat(members.stream().map(PackMember::pack))
                .noneMatch(FileStreamIds.replacedBy(new LogId(0, "b")))
                .filteredOn(FileStreamIds.replacedBy(new LogId(1, "b")))
                .containsExactly(members.getFirst().pack());

        members.subList(1, 3).clear();
        try (Audit audit = new Audit(metadata, null, () -> ClusterMap.EMPTY, false, _ -> {})) {
            assertThat(audit.all(new LogId(1, "b")).findings()).isEmpty();
        }
    }

    private Object invokeMetadata(Object proxy, Method method, Object[] arguments)
            throws Throwable {
        return switch (method.getName()) {
            case "buckets" -> {
                FindBuckets query = (FindBuckets) arguments[0];
                Collection<BucketRow> rest = buckets.tailMap(query.after(), false).values();
                yield new BucketsResponse(
                        rest.stream().limit(query.countMax()).toList(),
                        rest.size() > query.countMax(),
                        BUCKET_COUNT);
            }
            case "resolve" -> Optional.ofNullable(buckets.get((String) arguments[0]));
            case "hasObjectPartition" -> (int) arguments[0] < 2;
            case "storedVersions" -> {
                VersionsQuery query = (VersionsQuery) arguments[1];
                listed.add(query.bucket());
                boolean isFirst = query.keyMarker().isEmpty() && !members.isEmpty();
                yield new StoredPageResponse(
                        isFirst ? List.of() : members,
                        new VersionPage(List.of(), List.of(), isFirst, "k", null));
            }
            case "chunks" ->
                    SystemBucket.owns((StreamId) arguments[0])
                            ? List.of()
                            : List.of(
                                    new ChunkLocation(
                                            new ChunkId((StreamId) arguments[0], 0),
                                            "STANDARD",
                                            RedundancyScheme.RS_10_4,
                                            10,
                                            1,
                                            List.of(),
                                            new ChunkHealth(List.of(), 14)));
            case "uploads" -> new UploadPage(List.of(), List.of(), false, "", null);
            default -> InvocationHandler.invokeDefault(proxy, method, arguments);
        };
    }
}
