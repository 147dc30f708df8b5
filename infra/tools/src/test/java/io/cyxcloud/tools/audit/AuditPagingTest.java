package io.cyxcloud.tools.audit;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.events.value.ClusterMap;
import io.cyxcloud.events.value.CommandId;
import io.cyxcloud.events.value.SystemBucket;
import io.cyxcloud.placement.api.Metadata;
import io.cyxcloud.placement.api.query.MetadataQuery.FindBuckets;
import io.cyxcloud.placement.api.query.MetadataResponse.BucketsResponse;
import io.cyxcloud.placement.api.query.UploadPage;
import io.cyxcloud.placement.api.query.VersionPage;
import io.cyxcloud.placement.api.query.VersionsQuery;
import io.cyxcloud.placement.api.row.BucketRow;
import io.cyxcloud.placement.api.row.BucketState;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class AuditPagingTest {
    private static final int BUCKET_COUNT = 10_500;

    private final TreeMap<String, BucketRow> buckets = new TreeMap<>();
    private final Set<BucketId> listed = new HashSet<>();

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
        Metadata metadata =
                (Metadata)
                        Proxy.newProxyInstance(
                                Metadata.class.getClassLoader(),
                                new Class<?>[] {Metadata.class},
                                this::invokeMetadata);
        assertThat(
                        new Audit(metadata, null, () -> ClusterMap.EMPTY, false, _ -> {})
                                .all()
                                .complete())
                .isTrue();
        assertThat(listed)
                .as("each with its retained objects")
                .hasSize(2 * (BUCKET_COUNT + 1))
                .contains(SystemBucket.ID);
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
            case "versions" -> {
                listed.add(((VersionsQuery) arguments[0]).bucket());
                yield VersionPage.EMPTY;
            }
            case "uploads" -> new UploadPage(List.of(), List.of(), false, "", null);
            default -> InvocationHandler.invokeDefault(proxy, method, arguments);
        };
    }
}
