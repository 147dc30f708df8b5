package io.cyxcloud.placement.model;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.events.object.Encryption.KmsEncryption;
import io.cyxcloud.events.object.ObjectAttributes;
import io.cyxcloud.events.object.ObjectBody;
import io.cyxcloud.events.object.ObjectBody.Inline;
import io.cyxcloud.events.object.ObjectBody.Streamed;
import io.cyxcloud.events.object.ObjectCommand.CommitPart;
import io.cyxcloud.events.object.ObjectCommand.RelocateData;
import io.cyxcloud.events.object.ObjectCommand.RewrapKeys;
import io.cyxcloud.events.object.ObjectCommand.StartUpload;
import io.cyxcloud.events.object.ObjectCommand.TagObject;
import io.cyxcloud.events.object.ObjectCommand.UpdateEncryption;
import io.cyxcloud.events.object.ObjectTemplate;
import io.cyxcloud.events.object.UploadPart;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.ReplicationState;
import io.cyxcloud.events.value.ReplicationStatus;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.events.value.StreamManifest;
import io.cyxcloud.events.value.UploadId;
import io.cyxcloud.events.value.VersionName.ExactVersion;
import io.cyxcloud.events.value.WrappedKey;
import io.cyxcloud.placement.api.query.KeyUse;
import io.cyxcloud.placement.api.query.KeyUseKind;
import io.cyxcloud.placement.api.query.MetadataResponse.KeyUsesResponse;
import io.cyxcloud.placement.api.query.ObjectReply;
import io.cyxcloud.placement.api.query.ObjectReply.ObjectAccepted;
import io.cyxcloud.placement.api.query.ObjectReply.ObjectRejected;
import io.cyxcloud.placement.api.row.ObjectRow;
import io.cyxcloud.placement.object.core.Given;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Finding and rewrapping the data keys that an old key version wraps. */
final class RewrapTest {
    private static final KmsEncryption NAMED = new KmsEncryption("named", "", false);

    private final PackFixture at;
    private final String oldKek;

    RewrapTest(@TempDir Path directory) {
        at = new PackFixture(directory);
        oldKek = at.inline().key().kekId();
    }

    @Test
    void rewrappingChangesOnlyTheKeysAndKeepsTheData() {
        at.put("inline", at.inline(), 0);
        at.putPack("packed");
        at.put("streamed", new Streamed(List.of(stream(), stream())), 0);
        List<String> keys = List.of("inline", "packed", "streamed");
        List<ObjectRow> before = keys.stream().map(at::current).toList();
        at.advance(90); // The leases have ended.
        List<RewrapKeys> commands = uses().stream().map(this::rewrap).toList();

        assertThat(at.metadata.rewrap(commands)).hasSize(3).containsOnly(new ObjectAccepted());

        int eventCount = at.events.size();
        assertThat(at.metadata.rewrap(commands)).containsOnly(new ObjectAccepted());
        assertThat(at.events).hasSize(eventCount);
        assertThat(uses()).isEmpty();
        at.advance(600);
        assertThat(at.deleted).isEmpty();
        for (int i = 0; i < keys.size(); i++) {
            ObjectBody body = before.get(i).version().body();
            assertThat(at.current(keys.get(i)))
                    .isEqualTo(
                            before.get(i).withBody(body.withRewrapped(renewed(body.dataKeys()))));
        }
    }

    @Test
    void historyAndUploadsNeedTheirKeysUntilTheyEnd() {
        at.put("inline", at.inline(), 0);
        at.put("streamed", new Streamed(List.of(stream())), 0);
        at.advance(1);
        at.delete("inline");
        at.delete("streamed");
        var upload = new UploadId(new UUID(0, 1));
        var template =
                new ObjectTemplate(
                        ObjectAttributes.DEFAULT.withStorageClass("COMPACT"), null, null);
        at.metadata.execute(
                new StartUpload(at.command(), at.bucket, "part", upload, template, at.nowMs));
        var part = UploadPart.ofOneStream(1, "0".repeat(32), at.nowMs, Map.of(), stream());
        at.metadata.execute(new CommitPart(at.command(), at.bucket, "part", upload, part, false));

        assertThat(uses())
                .extracting(use -> use.kind() + " " + use.key())
                .containsExactlyInAnyOrder("HISTORY inline", "HISTORY streamed", "UPLOAD part");
        at.advance(330);
        assertThat(uses()).extracting(KeyUse::kind).containsExactly(KeyUseKind.UPLOAD);
    }

    @Test
    void pagesListEveryRowOnce() {
        String[] keys = IntStream.range(0, 1_100).mapToObj(i -> "k" + i).toArray(String[]::new);
        at.putPack(keys);
        at.delete("k1");

        assertThat(uses()).extracting(KeyUse::key).containsExactlyInAnyOrder(keys);
    }

    @Test
    void staleCommandsCannotBringBackAnOldKeyOrReplaceAnother() {
        at.put("key", at.inline(), 0);
        List<RelocateData> staleMove = at.repack(at.inlineVersions(Long.MAX_VALUE));
        RewrapKeys command = rewrap(uses().getFirst());
        at.metadata.rewrap(List.of(command));
        var foreign =
                new RewrapKeys(
                        at.command(),
                        at.bucket,
                        "key",
                        command.version(),
                        renewed(at.inline().dataKeys()),
                        null);

        assertThat(at.metadata.relocate(staleMove)).hasOnlyElementsOfType(ObjectRejected.class);
        assertThat(at.metadata.rewrap(List.of(foreign)))
                .hasOnlyElementsOfType(ObjectRejected.class);
        assertThat(at.current("key").version().body().dataKeys()).isEqualTo(command.keys());
    }

    @Test
    void aPurgeRecognizesARewrappedCopyOfItsData() {
        Inline body = at.inline();
        at.put("key", body, 0);
        var first = new ExactVersion(at.current("key").sequence(), at.current("key").id());
        long thenMs = at.nowMs;
        at.advance(1);
        at.put("key", body, thenMs);
        at.metadata.rewrap(
                uses().stream()
                        .filter(use -> use.kind() == KeyUseKind.VERSION)
                        .map(this::rewrap)
                        .toList());

        ObjectReply reply = at.metadata.execute(Given.purge(at.command(), at.bucket, "key", first));

        assertThat(((ObjectRejected) reply).detail()).contains("shares the same data");
    }

    @Test
    void anEncryptionUpdateKeepsEveryRowConsistentWithItsKeys() {
        at.put("key", at.inline(), 0);
        long thenMs = at.nowMs;
        at.advance(1);
        at.metadata.execute(
                new TagObject(at.command(), at.bucket, "key", null, Map.of("a", "b"), at.nowMs));
        RewrapKeys stale = rewrap(uses().getFirst());
        List<WrappedKey> keys = renewed(at.current("key").version().body().dataKeys());

        assertThat(updateEncryption("key", keys)).isInstanceOf(ObjectAccepted.class);

        assertThat(at.metadata.rewrap(List.of(stale))).hasOnlyElementsOfType(ObjectRejected.class);
        assertThat(at.metadata.findAsOf(at.bucket, "key", thenMs).row())
                .isNotNull()
                .satisfies(past -> {
                    assertThat(past.version().attributes().encryption()).isEqualTo(NAMED);
                    assertThat(past.version().body().dataKeys()).isEqualTo(keys);
                });
    }

    @Test
    void anEncryptionUpdateMustCoverAllDataKeys() {
        at.put("key", new Streamed(List.of(stream(), stream())), 0);
        ObjectRow before = at.current("key");
        List<WrappedKey> keys = renewed(before.version().body().dataKeys());

        assertThat(updateEncryption("key", keys.subList(0, 1))).isInstanceOf(ObjectRejected.class);
        assertThat(at.current("key")).isEqualTo(before);
        assertThat(updateEncryption("key", keys)).isInstanceOf(ObjectAccepted.class);
        assertThat(at.current("key"))
                .isEqualTo(
                        before.withVersion(
                                        before.version()
                                                .withAttributes(old -> old.withEncryption(NAMED)))
                                .withBody(before.version().body().withRewrapped(keys))
                                .withReplication(
                                        ReplicationState.NONE.with(ReplicationStatus.EXCLUDED, 1)));
    }

    private ObjectReply updateEncryption(String key, List<WrappedKey> keys) {
        return at.metadata.execute(
                new UpdateEncryption(
                        at.command(),
                        at.bucket,
                        key,
                        null,
                        at.current(key).id(),
                        NAMED,
                        keys,
                        at.nowMs));
    }

    private StreamManifest stream() {
        return StreamManifest.uniform(
                new StreamId(at.command().value()), 1 << 20, 1, 100, at.inline().key());
    }

    private RewrapKeys rewrap(KeyUse use) {
        return new RewrapKeys(
                at.command(),
                use.bucket(),
                use.key(),
                requireNonNull(use.version()),
                renewed(use.keys()),
                use.encryption());
    }

    private static List<WrappedKey> renewed(List<WrappedKey> keys) {
        return keys.stream()
                .map(key -> new WrappedKey("new", Bytes.ofHex("01"), key.noncePrefix()))
                .toList();
    }

    private List<KeyUse> uses() {
        List<KeyUse> uses = new ArrayList<>();
        for (int partition = 0; partition < PackFixture.OBJECT_PARTITIONS; partition++) {
            Bytes cursor = Bytes.EMPTY;
            do {
                KeyUsesResponse page = at.metadata.keyUses(partition, List.of(oldKek), cursor);
                uses.addAll(page.uses());
                cursor = page.next();
            } while (cursor.size() > 0);
        }
        return uses;
    }
}
