package io.cyxcloud.ingest.pack;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.cyxcloud.events.object.ObjectBody.Packed;
import io.cyxcloud.events.object.PackLabel;
import io.cyxcloud.events.object.PackShape;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.StorageClass;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.events.value.WrappedKey;
import io.cyxcloud.ingest.error.IngestException;
import io.netty.buffer.Unpooled;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Tests the group commit with pack writes that finish when the test says so. */
class PackQueueTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final WrappedKey KEY =
            new WrappedKey("kek", Bytes.EMPTY, Bytes.copyOf(new byte[8]));

    private record Write(List<Integer> lengths, CompletableFuture<Boolean> succeeds) {}

    private final List<Write> writes = new CopyOnWriteArrayList<>();
    private final PackQueue queue = new PackQueue(this::write, 10_000);

    @Test
    void uploadsThatArriveDuringAWriteShareTheNextPack() throws Exception {
        FutureTask<Packed> lone = store(StorageClass.STANDARD, 1);
        FutureTask<Packed> second = store(StorageClass.STANDARD, 2);
        FutureTask<Packed> third = store(StorageClass.STANDARD, 3);
        assertThat(writes).extracting(Write::lengths).containsExactly(List.of(1));

        finish(0, true);
        finish(1, true);

        assertThat(writes.get(1).lengths()).containsExactly(2, 3);
        assertThat(result(second).pack())
                .isEqualTo(result(third).pack())
                .isNotEqualTo(result(lone).pack());
        assertThat(result(third).lengthBytes()).isEqualTo(3);
    }

    @Test
    void fullPacksAndOtherRegionsDoNotWait() throws Exception {
        var _ = store(StorageClass.STANDARD, 1);
        var _ = store(StorageClass.STANDARD.within(List.of("dc1")), 2);
        var _ = store(StorageClass.STANDARD, 6_000);
        FutureTask<Packed> last = store(StorageClass.STANDARD, 7_000);

        for (int i = 2; i >= 0; i--) {
            finish(i, true);
        }
        finish(3, true);

        assertThat(result(last).index()).isZero();
        assertThat(writes)
                .extracting(Write::lengths)
                .containsExactly(List.of(1), List.of(2), List.of(6_000), List.of(7_000));
    }

    @Test
    void aFailureReachesEveryMemberAndNoOtherPack() throws Exception {
        var _ = store(StorageClass.STANDARD, 1);
        var members = List.of(store(StorageClass.STANDARD, 2), store(StorageClass.STANDARD, 3));
        finish(0, true);
        await().atMost(TIMEOUT).until(() -> writes.size() == 2);
        FutureTask<Packed> later = store(StorageClass.STANDARD, 4);

        finish(1, false);
        finish(2, true);

        assertThat(result(later).lengthBytes()).isEqualTo(4);
        for (FutureTask<Packed> member : members) {
            await().atMost(TIMEOUT).until(member::isDone);
            assertThat(member.exceptionNow()).isInstanceOf(IngestException.class);
        }
    }

    private List<Packed> write(StorageClass rules, List<PackEntry> entries) {
        List<PackLabel> labels = entries.stream().map(PackEntry::label).toList();
        Write write =
                new Write(
                        labels.stream().map(PackLabel::lengthBytes).toList(),
                        new CompletableFuture<>());
        writes.add(write);
        if (!write.succeeds().join()) {
            throw new IngestException(IngestException.Kind.TOO_FEW_DISKS, "injected");
        }
        var shape = new PackShape(rules.name(), List.of(), rules.scheme(), 10_000, labels.size());
        return PackStore.bodies(new StreamId(UUID.randomUUID()), labels, shape, 1);
    }

    /** Starts an upload and returns once it waits for its pack. */
    private FutureTask<Packed> store(StorageClass rules, int lengthBytes) {
        PackEntry entry =
                new PackEntry(
                        new PackLabel(null, KEY, lengthBytes, 0),
                        Unpooled.wrappedBuffer(new byte[EntryCipher.encryptedBytes(lengthBytes)]));
        FutureTask<Packed> upload = new FutureTask<>(() -> queue.store(rules, entry));
        Thread thread = Thread.ofPlatform().daemon().start(upload);
        await().atMost(TIMEOUT).until(() -> thread.getState() == Thread.State.WAITING);
        return upload;
    }

    private void finish(int index, boolean succeeds) {
        await().atMost(TIMEOUT).until(() -> writes.size() > index);
        writes.get(index).succeeds().complete(succeeds);
    }

    private static Packed result(FutureTask<Packed> upload) throws Exception {
        return upload.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    }
}
