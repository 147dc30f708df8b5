package io.cyxcloud.backup.archive.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.backup.archive.core.SegmentIndex.Slice;
import io.cyxcloud.testkit.Seeds;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class SegmentIndexTest {
    private static final String DIGEST = "0123456789abcdef";

    @Test
    void namesRoundTrip() {
        SegmentName name = new SegmentName(3, 10, 20, 1_800_000_000_000L, DIGEST);

        assertThat(SegmentName.parse(name.toString())).contains(name);
        assertThat(SegmentName.parse(name + ".part")).isEmpty();
        assertThat(SegmentName.parse(new SegmentName(0, 0, 1, Long.MAX_VALUE, DIGEST).toString()))
                .isPresent();
    }

    /** The model has the generation whose record each offset holds. */
    @Test
    void formerLeadersAndRecoveriesLeaveOneSequence() {
        Random random = new Random(Seeds.next());
        for (int round = 0; round < 200; round++) {
            List<Long> model = new ArrayList<>();
            List<SegmentName> files = new ArrayList<>();
            long generation = 0;
            for (int step = 0; step < 30; step++) {
                if (random.nextInt(8) == 0) { // A recovery replaces the end of the log.
                    generation++;
                    model.subList(random.nextInt(model.size() + 1), model.size()).clear();
                }
                int from = model.size();
                model.addAll(Collections.nCopies(1 + random.nextInt(9), generation));
                files.add(new SegmentName(generation, from, model.size(), step, DIGEST));
                if (random.nextInt(4) == 0) { // A former leader archives a range again.
                    SegmentName old = files.get(random.nextInt(files.size()));
                    long end = new SegmentIndex(files).end(old.generation()).orElseThrow();
                    long to = random.nextLong(old.from(), end) + 1;
                    files.add(new SegmentName(old.generation(), old.from(), to, step, DIGEST));
                }
            }
            Collections.shuffle(files, random);
            SegmentIndex index = new SegmentIndex(files);

            assertThat(read(index, 0)).isEqualTo(model);
            assertThat(index.end(generation)).hasValue(model.size());

            // Expiry may stop after any file, and must leave the end of the same sequence.
            for (SegmentName expired : index.expired(random.nextInt(30), Long.MAX_VALUE)) {
                files.remove(expired);
                SegmentIndex rest = new SegmentIndex(files);
                int from = (int) rest.find(0, Long.MAX_VALUE, 0).orElseThrow().from();
                assertThat(read(rest, from)).isEqualTo(model.subList(from, model.size()));
            }
        }
    }

    @Test
    void findsByTimeAndKeepsEverythingAfterARecentFile() {
        SegmentName old = new SegmentName(0, 0, 5, 100, DIGEST);
        SegmentName recent = new SegmentName(0, 5, 9, 300, DIGEST);
        SegmentName empty = new SegmentName(0, 9, 12, 0, DIGEST);
        SegmentIndex index = new SegmentIndex(List.of(old, recent, empty));

        assertThat(index.find(0, 99, 101)).contains(new Slice(recent, 5, 9));
        assertThat(index.find(0, 5, 101)).isEmpty();
        assertThat(index.find(0, 99, 301)).isEmpty();
        assertThat(index.expired(300, Long.MAX_VALUE)).containsExactly(old);
        assertThat(index.expired(300, 4)).isEmpty();
    }

    private static List<Long> read(SegmentIndex index, long from) {
        List<Long> generations = new ArrayList<>();
        for (var next = index.find(from, Long.MAX_VALUE, 0);
                next.isPresent();
                next = index.find(next.get().to(), Long.MAX_VALUE, 0)) {
            Slice slice = next.get();
            assertThat(slice.from()).isEqualTo(from + generations.size());
            generations.addAll(
                    Collections.nCopies(
                            (int) (slice.to() - slice.from()), slice.file().generation()));
        }
        return generations;
    }
}
