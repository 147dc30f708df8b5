package io.cyxcloud.jobs.packing;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.events.chunk.ChunkHealth;
import io.cyxcloud.events.chunk.ChunkLocation;
import io.cyxcloud.events.object.Annotation;
import io.cyxcloud.events.object.ObjectVersion;
import io.cyxcloud.events.object.PackLabel;
import io.cyxcloud.events.object.StreamOrigin;
import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.events.value.ChunkId;
import io.cyxcloud.events.value.RedundancyScheme;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.placement.api.query.PackCandidate;
import io.cyxcloud.placement.api.query.StoredVersion;
import io.cyxcloud.placement.api.row.AnnotationRow;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** Tests which packs are merged and fetched together, and how entries are labelled. */
class PackingPassTest {
    @Test
    void aLonePackIsNeverRewritten() {
        assertThat(PackingPass.worthMerging(List.of(pack(100)), 0)).isEmpty();
        assertThat(PackingPass.worthMerging(List.of(pack(100), pack(90_000)), 0)).isEmpty();
    }

    @Test
    void packsOfSimilarSizeAreMerged() {
        List<PackCandidate> packs = List.of(pack(900_000), pack(20_000), pack(30_000));
        assertThat(PackingPass.worthMerging(packs, 0)).containsExactly(packs.get(1), packs.get(2));
        assertThat(PackingPass.worthMerging(packs, 400_000)).hasSize(3);
    }

    @Test
    void aTrickleOfObjectsMovesEachByteFewTimes() {
        int objects = 2_000;
        int objectBytes = 300;
        List<PackCandidate> packs = new ArrayList<>();
        long writtenBytes = 0;
        for (int i = 0; i < objects; i++) {
            List<PackCandidate> merged = PackingPass.worthMerging(packs, objectBytes);
            int size =
                    objectBytes + merged.stream().mapToInt(p -> p.location().lengthBytes()).sum();
            packs.removeAll(merged);
            packs.add(pack(size));
            writtenBytes += size;
            assertThat(packs).hasSizeLessThan(12);
        }
        assertThat(writtenBytes).isLessThan(12L * objects * objectBytes);
    }

    @Test
    void packsWithFewOwnersButRoomForMuchHistoryAreFetchedAlone() {
        List<PackCandidate> packs =
                List.of(pack(100), pack(20_000), pack(800_000), pack(800_000), pack(100));

        assertThat(PackingPass.groups(packs))
                .containsExactly(
                        packs.subList(0, 2),
                        packs.subList(2, 3),
                        packs.subList(3, 4),
                        packs.subList(4, 5));
    }

    @Test
    void aVersionInTheHistoryKeepsItsNameAndTheTimeOfItsWrite() {
        StoredVersion removed = PackBatchTest.version("key", 9_000);

        PackLabel label = PackingPass.label(removed, "bucket", PackBatchTest.KEY);

        assertThat(label.origin())
                .isEqualTo(StreamOrigin.of("bucket", "key", removed.row().version().attributes()));
        assertThat(label.atMs()).isEqualTo(removed.row().modifiedMs());
        assertThat(PackingPass.label(removed, null, PackBatchTest.KEY).origin()).isNull();
    }

    @Test
    void anAnnotationIsNotLabelledAsItsObject() {
        ObjectVersion version = PackBatchTest.version("key", 0).row().version();
        var annotation =
                new Annotation(version.id(), "name", "", 1, "STANDARD", Map.of(), version.body());
        var text =
                new StoredVersion(
                        new BucketId(UUID.randomUUID()),
                        "key",
                        new AnnotationRow(version.id(), annotation, null).text(),
                        0);

        assertThat(PackingPass.label(text, "bucket", PackBatchTest.KEY).origin()).isNull();
    }

    private static PackCandidate pack(int lengthBytes) {
        RedundancyScheme scheme = RedundancyScheme.RS_10_4;
        ChunkLocation location =
                new ChunkLocation(
                        new ChunkId(new StreamId(UUID.randomUUID()), 0),
                        "STANDARD",
                        scheme,
                        lengthBytes,
                        scheme.shardSizeBytes(lengthBytes),
                        List.of(),
                        new ChunkHealth(List.of(), 14));
        return new PackCandidate(location, 1, lengthBytes);
    }
}
