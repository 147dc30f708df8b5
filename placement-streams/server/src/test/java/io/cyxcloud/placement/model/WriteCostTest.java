package io.cyxcloud.placement.model;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cyxcloud.events.object.ObjectCommand.DeleteObject;
import io.cyxcloud.events.object.ObjectCommand.ForKey;
import io.cyxcloud.events.object.WriteCondition.Always;
import io.cyxcloud.placement.api.Metadata;
import io.cyxcloud.placement.api.MetadataRoute;
import io.cyxcloud.placement.api.MetadataUnavailableException;
import io.cyxcloud.placement.api.query.ListQuery;
import io.cyxcloud.placement.api.query.MetadataQuery;
import io.cyxcloud.placement.api.query.MetadataQuery.FindObjectOutcome;
import io.cyxcloud.placement.api.query.MetadataQuery.FindObjectOutcomes;
import io.cyxcloud.placement.api.query.MetadataResponse;
import io.cyxcloud.placement.api.query.MetadataResponse.ObjectOutcomesResponse;
import io.cyxcloud.placement.api.query.MetadataResponse.OutcomeUnknownResponse;
import io.cyxcloud.placement.api.query.ObjectReply;
import io.cyxcloud.placement.api.query.ObjectReply.ObjectAccepted;
import io.cyxcloud.placement.api.query.ObjectReply.ObjectRejected;
import io.cyxcloud.placement.api.query.Rejection;
import io.cyxcloud.placement.api.query.VersionsQuery;
import io.cyxcloud.placement.client.RoutedMetadata;
import io.cyxcloud.placement.protocol.QueryProtocol;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Counts the queries and rows of small objects, from their PUT to their deletion in a batch. */
class WriteCostTest implements MetadataRoute {
    private static final List<String> KEYS =
            IntStream.range(0, 100).mapToObj(i -> "k" + i).toList();

    private final List<MetadataQuery> queries = new CopyOnWriteArrayList<>();
    private PackFixture at;
    private Metadata metadata;
    private Function<MetadataQuery, MetadataResponse> owner = this::respond;

    @BeforeEach
    void start(@TempDir Path directory) {
        at = new PackFixture(directory);
        metadata = new RoutedMetadata(this, at, Duration.ofMinutes(1));
    }

    /**
     * A store coalesces the totals H, I, R and S, and skips unused tables such as A, V, W and d.
     */
    @Test
    void eachStepTouchesFewRows() {
        assertThat(tables(this::putAll)).isEqualTo("reads ISWdo, writes HISio");
        var moves = at.repack(at.inlineVersions(Long.MAX_VALUE));
        assertThat(tables(() -> metadata.relocate(moves))).isEqualTo("reads IVWdio, writes HIRio");
        assertThat(tables(() -> deleteAll().forEach(CompletableFuture::join)))
                .isEqualTo("reads AASVWdo, writes HRSjkoxx");
    }

    @Test
    void aBatchTakesOneQueryForEachPartition() {
        putAll();
        assertThat(metadata.relocate(at.repack(at.inlineVersions(Long.MAX_VALUE))))
                .containsOnly(new ObjectAccepted());
        assertThat(deleteAll()).allMatch(reply -> reply.join() instanceof ObjectAccepted);

        assertThat(queries)
                .filteredOn(MetadataQuery.ObjectTableQuery.class::isInstance)
                .hasSize(2 * PackFixture.OBJECT_PARTITIONS);
        assertThat(KEYS).allMatch(key -> at.metadata.object(at.bucket, key).isEmpty());
    }

    @Test
    void aListingTakesOneQueryForEachPartition() {
        var all = new ListQuery(at.bucket, "", "", "", 1_000);
        putAll();
        var _ = metadata.list(all);
        queries.clear();

        assertThat(metadata.list(all).entries()).hasSameSizeAs(KEYS);
        assertThat(
                        metadata.versions(new VersionsQuery(at.bucket, "", "", "", null, 1_000))
                                .entries())
                .hasSameSizeAs(KEYS);
        assertThat(queries).hasSize(2 * PackFixture.OBJECT_PARTITIONS);
    }

    @Test
    void aCommandWithAForgottenOutcomeFailsAlone() {
        owner =
                query ->
                        switch (query) {
                            case FindObjectOutcomes _ ->
                                    new ObjectOutcomesResponse(List.of(new ObjectAccepted()));
                            case FindObjectOutcome one when one.key().equals(KEYS.getLast()) ->
                                    new OutcomeUnknownResponse("forgotten");
                            default -> respond(query);
                        };
        var replies = deleteAll();

        assertThatThrownBy(replies.getLast()::join)
                .hasCauseInstanceOf(MetadataUnavailableException.class);
        assertThat(replies.subList(0, KEYS.size() - 1))
                .allMatch(reply -> reply.join() instanceof ObjectAccepted);
    }

    @Test
    void commandsAfterTheDeadlineFailSeparatelyAndAreNotAppended() {
        putAll();
        metadata = new RoutedMetadata(this, at, Duration.ZERO);

        assertThat(deleteAll())
                .hasSameSizeAs(KEYS)
                .allMatch(reply -> reply.exceptionNow() instanceof MetadataUnavailableException);
        assertThat(KEYS).allMatch(key -> at.metadata.object(at.bucket, key).isPresent());
    }

    @Test
    void pausedCommandsAreRepeated() {
        var paused = new ObjectRejected(Rejection.WRITES_PAUSED, "");
        owner =
                query ->
                        query instanceof FindObjectOutcomes all
                                ? new ObjectOutcomesResponse(
                                        Collections.nCopies(all.offsets().size(), paused))
                                : respond(query);

        assertThat(deleteAll()).allMatch(reply -> reply.join() instanceof ObjectAccepted);
    }

    private void putAll() {
        KEYS.forEach(key -> at.put(key, at.inline(), 0));
    }

    private List<CompletableFuture<ObjectReply>> deleteAll() {
        return metadata.executeAll(
                KEYS.stream()
                        .<ForKey>map(key ->
                                new DeleteObject(
                                        at.command(),
                                        at.bucket,
                                        key,
                                        new Always(),
                                        at.nowMs,
                                        null,
                                        false))
                        .toList());
    }

    /** Returns a table's letter for each access per key. */
    @SuppressWarnings("JdkObsolete") // The client's threads append concurrently.
    private String tables(Runnable step) {
        var lookups = new StringBuffer();
        var writes = new StringBuffer();
        for (FoldTask task : at.objects) {
            task.store.lookups = lookups;
            task.store.writes = writes;
        }
        step.run();
        return "reads " + perKey(lookups) + ", writes " + perKey(writes);
    }

    private static String perKey(StringBuffer accesses) {
        var tables = new StringBuilder();
        IntStream.rangeClosed('A', 'z')
                .forEach(table -> {
                    long count = accesses.chars().filter(one -> one == table).count();
                    tables.repeat(table, Math.round((float) count / KEYS.size()));
                });
        return tables.toString();
    }

    private MetadataResponse respond(MetadataQuery query) {
        MetadataQuery received = QueryProtocol.QUERY.decode(QueryProtocol.QUERY.encode(query));
        return QueryProtocol.RESPONSE.decode(
                QueryProtocol.RESPONSE.encode(at.queries.query(received, Duration.ofMinutes(1))));
    }

    @Override
    public MetadataResponse query(MetadataQuery query, Duration within) {
        queries.add(query);
        return owner.apply(query);
    }

    @Override
    public void close() {}
}
