package io.cyxcloud.placement.client;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.cyxcloud.events.object.ObjectCommand.ForKey;
import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.events.value.RequestOrigin;
import io.cyxcloud.events.value.SystemBucket;
import io.cyxcloud.placement.api.row.BucketRow;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Finds bucket names by id, for background tasks that scan object partitions. A bucket's name never
 * changes, so entries cannot be stale. Thread-safe.
 */
final class BucketNames {
    private static final int NAMES_CACHED_MAX = 100_000;

    private final Supplier<Stream<List<BucketRow>>> pages;
    private final Cache<BucketId, String> names =
            Caffeine.newBuilder().maximumSize(NAMES_CACHED_MAX).executor(Runnable::run).build();

    /** Creates a cache that lists all buckets with {@code pages} when an id is missing. */
    BucketNames(Supplier<Stream<List<BucketRow>>> pages) {
        this.pages = pages;
    }

    /**
     * Returns the commands with their task and bucket name as origin. Lists the buckets at most
     * once.
     */
    <C extends ForKey> List<ForKey> attribute(List<C> commands, Function<C, String> task) {
        Map<BucketId, String> found =
                names.getAll(
                        commands.stream().map(one -> one.bucket().visible()).toList(), this::load);
        return commands.stream()
                .map(command ->
                        command.withOrigin(
                                RequestOrigin.system(
                                        task.apply(command),
                                        found.getOrDefault(command.bucket().visible(), ""))))
                .toList();
    }

    /** A deleted bucket gets an empty name, so that it is not looked up again. */
    private Map<BucketId, String> load(Set<? extends BucketId> missing) {
        Map<BucketId, String> loaded = new HashMap<>();
        missing.forEach(id -> loaded.put(id, id.equals(SystemBucket.ID) ? SystemBucket.NAME : ""));
        pages.get()
                .flatMap(List::stream)
                .forEach(row -> {
                    if (missing.contains(row.bucket()) || loaded.size() < NAMES_CACHED_MAX) {
                        loaded.put(row.bucket(), row.name());
                    }
                });
        return loaded;
    }
}
