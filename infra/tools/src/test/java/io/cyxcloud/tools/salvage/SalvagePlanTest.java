package io.cyxcloud.tools.salvage;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.events.object.ObjectAttributes;
import io.cyxcloud.events.object.ObjectBody;
import io.cyxcloud.events.object.ObjectBody.Inline;
import io.cyxcloud.events.object.ObjectBody.Packed;
import io.cyxcloud.events.object.ObjectBody.Streamed;
import io.cyxcloud.events.object.PackLabel;
import io.cyxcloud.events.object.PackShape;
import io.cyxcloud.events.object.StreamLabel;
import io.cyxcloud.events.object.StreamOrigin;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.RedundancyScheme;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.events.value.StreamManifest;
import io.cyxcloud.events.value.UploadId;
import io.cyxcloud.events.value.WrappedKey;
import io.cyxcloud.runtime.scratch.Scratch;
import io.cyxcloud.tools.salvage.core.FoundStream;
import io.cyxcloud.tools.salvage.core.FoundVersion;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A version is described by its name and the numbers of its streams or its pack. */
class SalvagePlanTest {
    private final Scratch scratch = new Scratch();
    private final Candidates found = new Candidates(scratch);

    @AfterEach
    void close() {
        scratch.close();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void joinsTheLatestPartsAndOrdersVersionsByWriteTime(boolean allVersions) {
        stream(1, part(7, 2), 40, 0);
        stream(2, part(7, 1), 30, 0);
        stream(3, part(7, 2), 20, 0);
        stream(4, origin("b/k"), 35, 0);
        stream(5, origin("b/a"), 50, 0);

        assertThat(plan(allVersions))
                .isEqualTo(
                        allVersions
                                ? List.of("b/a[5]", "b/k[4]", "b/k[2, 1]")
                                : List.of("b/a[5]", "b/k[2, 1]"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aTransitionsCopyReplacesItsOriginalOnlyIfItIsComplete(boolean isComplete) {
        stream(1, part(7, 1), 30, 0);
        stream(2, part(7, 7), 40, 0);
        stream(3, part(8, 1), 50, 2);
        if (isComplete) {
            stream(4, part(8, 2), 50, 2);
        }

        assertThat(plan(true)).containsExactly(isComplete ? "b/k[3, 4]" : "b/k[1, 2]");
    }

    @Test
    void aMovedEntryIsOneVersionAndKeepsItsAge() {
        Packed old = entry(1, "b/k", 1, 100);
        entry(2, "b/k", 2, 200);
        Packed moved = entry(3, "b/k", 1, 101);

        assertThat(plan(true)).containsExactly("b/k[3]", "b/k[2]");
        assertThat(found.entriesOf(new FoundVersion(origin("b/k"), old, 0)))
                .containsExactly(moved, old);
    }

    @Test
    void objectsWhoseNoncePrefixesCollideStayApart() {
        entry(1, "b/one", 1, 100);
        entry(2, "b/two", 1, 100);

        assertThat(plan(false)).containsExactly("b/one[1]", "b/two[2]");
    }

    @Test
    void skipsEntriesOfDeletedBucketsAndThoseInTheLog() {
        Packed logged = entry(1, "b/k", 1, 100);
        found.addEntry(new PackLabel(null, logged.key(), 10, 100), logged);
        found.addInline(new FoundVersion(origin("b/k"), rewrapped(1), 100));

        assertThat(plan(true)).containsExactly("b/k[]");
    }

    @Test
    void aForkAndItsSourceBothKeepTheirData() {
        var streamed = new Streamed(List.of(stream(1, origin("b/k"), 10, 0)));
        found.addShared(new FoundVersion(origin("fork/k"), streamed, 10));
        Packed atBackup = entry(2, "b/p", 1, 10);
        entry(3, "b/p", 1, 10);
        found.addShared(new FoundVersion(origin("b/p"), atBackup, 10));
        found.addShared(new FoundVersion(origin("fork/p"), atBackup, 10));

        assertThat(plan(true)).containsExactly("b/k[1]", "b/p[3]", "fork/k[1]", "fork/p[3]");
    }

    @Test
    void rulesOutOnlyThePurgedVersions() {
        found.addPurge("b", "k", 100, List.of(rewrapped(2)));
        found.addPurge(Candidates.ANY_BUCKET, "gone", 100, List.of());
        entry(1, "b/k", 1, 100);
        entry(2, "b/k", 2, 50);
        entry(3, "b/k", 3, 101);
        entry(4, "b/other", 4, 50);
        entry(5, "c/k", 5, 50);
        entry(6, "d/gone", 6, 50);

        assertThat(plan(true)).containsExactly("b/k[2]", "b/k[3]", "b/other[4]", "c/k[5]");
    }

    @Test
    void eachPackIsReadOnceWhateverTheOrderOfKeys() {
        IntStream.range(0, 90).forEach(i -> entry(i % 3, "b/" + i, i, 1));
        var plan = new SalvagePlan(found, new Salvage.Selection(Set.of(), false), scratch, _ -> {});

        assertThat(plan.packs()).hasSize(3).allMatch(pack -> pack.size() == 30);
        assertThat(plan.objects()).isEmpty();
    }

    private List<String> plan(boolean allVersions) {
        var plan =
                new SalvagePlan(
                        found, new Salvage.Selection(Set.of(), allVersions), scratch, _ -> {});
        List<FoundVersion> all = new ArrayList<>();
        plan.packs().forEach(all::addAll);
        plan.objects().forEach(all::addAll);
        return all.stream().map(one -> one.toString() + numbers(one.body())).toList();
    }

    private static List<Long> numbers(ObjectBody body) {
        Stream<StreamId> ids =
                body instanceof Streamed all
                        ? all.streams().stream().map(StreamManifest::stream)
                        : Stream.ofNullable(body.firstStream());
        return ids.map(id -> id.value().getLeastSignificantBits()).toList();
    }

    private StreamManifest stream(int number, StreamOrigin origin, long atMs, int copiedCount) {
        var label = new StreamLabel(origin, "STANDARD", key("kek", 0), 100, 100, atMs, copiedCount);
        StreamManifest manifest = label.manifest(new StreamId(new UUID(0, number)), 0, 100);
        found.addStream(new FoundStream(manifest, label));
        return manifest;
    }

    private Packed entry(int pack, String name, int dataId, long atMs) {
        var shape = new PackShape("STANDARD", List.of(), RedundancyScheme.RS_10_4, 1_000, 30);
        var body =
                new Packed(new StreamId(new UUID(0, pack)), 0, 0, 10, key("kek", dataId), 0, shape);
        found.addEntry(new PackLabel(origin(name), body.key(), 10, atMs), body);
        return body;
    }

    private static Inline rewrapped(int dataId) {
        return new Inline(key("new", dataId), Bytes.EMPTY, 10);
    }

    private static WrappedKey key(String kek, int dataId) {
        return new WrappedKey(kek, Bytes.EMPTY, Bytes.ofHex("%016x".formatted(dataId)));
    }

    private static StreamOrigin part(int upload, int number) {
        return origin("b/k").asPart(new UploadId(new UUID(1, upload)), number);
    }

    private static StreamOrigin origin(String name) {
        String[] parts = name.split("/", 2);
        return StreamOrigin.of(parts[0], parts[1], ObjectAttributes.DEFAULT);
    }
}
