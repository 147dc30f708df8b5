package io.cyxcloud.placement.model;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.events.bucket.BucketRules;
import io.cyxcloud.events.bucket.BucketVersioning;
import io.cyxcloud.events.object.ObjectBody.Streamed;
import io.cyxcloud.events.object.ObjectCommand.AbortUpload;
import io.cyxcloud.events.object.ObjectCommand.ApplyBucketRules;
import io.cyxcloud.events.object.ObjectCommand.CommitPart;
import io.cyxcloud.events.object.ObjectCommand.DeleteObject;
import io.cyxcloud.events.object.ObjectCommand.RelocateData;
import io.cyxcloud.events.object.ObjectCommand.StartUpload;
import io.cyxcloud.events.object.ObjectCommand.TrimHistory;
import io.cyxcloud.events.object.UploadPart;
import io.cyxcloud.events.object.WriteCondition.Always;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.CopyLease;
import io.cyxcloud.events.value.RequestOrigin;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.events.value.StreamManifest;
import io.cyxcloud.events.value.StreamSlice;
import io.cyxcloud.events.value.VersionName.ExactVersion;
import io.cyxcloud.placement.api.FoundVersion;
import io.cyxcloud.placement.api.query.MetadataQuery.FindSharedPurges;
import io.cyxcloud.placement.api.query.ObjectReply;
import io.cyxcloud.placement.api.query.ObjectReply.ObjectAccepted;
import io.cyxcloud.placement.api.query.ObjectReply.ObjectRejected;
import io.cyxcloud.placement.api.query.ObjectReply.ObjectWritten;
import io.cyxcloud.placement.api.query.Rejection;
import io.cyxcloud.placement.api.query.RemnantKind;
import io.cyxcloud.placement.object.core.Given;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The lifetime of a stream that copies share. The history window is 5 hours. */
final class SharedStreamTest {
    private final PackFixture at;
    private final StreamId stream;
    private long copyCount;

    SharedStreamTest(@TempDir Path directory) {
        at = new PackFixture(directory);
        Streamed body = at.streamed();
        stream = body.streams().getFirst().stream();
        at.put("source", body, 0);
    }

    @AfterEach
    void referencesMatchTheCommands() {
        at.advance(30);
        assertThat(at.served.evidence().finding()).isEmpty();
    }

    @Test
    void aShorterWindowEndsALeaseThatTheSourceGrantedUnderTheLongerOne() {
        int from = at.objects.getFirst().rows("o").isEmpty() ? 1 : 0;
        at.apply(1 - from, at.proposal(PackFixture.MINUTE_MS));
        at.advance(1);
        Streamed copy = lookUp("source");
        at.delete("source");
        at.apply(from, at.proposal(PackFixture.MINUTE_MS));
        at.advance(2);

        assertThat(at.deleted).containsExactly(stream);
        for (int i = 0; i < 8; i++) {
            assertThat(at.put("copy" + i, copy, 0)).isInstanceOf(ObjectRejected.class);
        }
    }

    @Test
    void aRenamedObjectKeepsItsStreamUntilTheLastCopyLeavesTheHistory() {
        at.repeatsEvents = true;
        copy("source", "first");
        at.delete("source");
        copy("first", "second");
        at.delete("first");
        at.advance(600);
        at.delete("second");
        at.advance(295);
        assertThat(at.deleted).isEmpty();

        at.advance(10);

        assertThat(at.deleted).containsExactly(stream);
        assertThat(at.chunks.rows("CEFG")).isEmpty();
    }

    @Test
    void purgingOneSideKeepsAndReportsTheOther() {
        copy("source", "first");
        copy("source", "second");

        purge("first");
        assertThat(report()).containsExactlyInAnyOrder("first: source", "first: second");
        purge("source");
        assertThat(report()).containsExactlyInAnyOrder("first: second", "source: second");
        assertThat(at.remnants(at.nowMs)).as("the purge does not wait for a copy").isEmpty();
        at.advance(600);
        assertThat(at.deleted).isEmpty();

        purge("second");

        assertThat(at.deleted).containsExactly(stream);
        assertThat(report()).isEmpty();
        assertThat(at.chunks.rows("CEFG")).isEmpty();
    }

    @Test
    void purgingTheSourceLeavesTheHistoryOfACopyRestorable() {
        copy("source", "copy");
        long thenMs = at.nowMs;
        at.delete("copy");

        purge("source");
        at.advance(200);

        assertThat(report()).containsExactly("source: history of copy");
        var past = requireNonNull(at.metadata.findAsOf(at.bucket, "copy", thenMs).row());
        assertThat(
                        at.put(
                                "copy",
                                past.version().body().withLease(thenMs + PackFixture.HORIZON_MS),
                                thenMs))
                .isInstanceOf(ObjectWritten.class);
        at.advance(600);
        assertThat(at.deleted).isEmpty();
        purge("copy");
        assertThat(at.deleted).containsExactly(stream);
    }

    @Test
    void purgingACopyLeavesTheHistoryOfTheSourceUntilItIsTrimmed() {
        copy("source", "copy");
        at.delete("source");

        purge("copy");
        at.advance(200);
        assertThat(at.deleted).isEmpty();
        assertThat(report()).containsExactly("copy: history of source");

        at.broadcast(() -> new TrimHistory(at.command(), 0, "test"));
        assertThat(at.sweep()).containsExactly(stream);
    }

    @Test
    void aCopyInFlightEitherKeepsAPurgedStreamOrIsRejected() {
        Streamed early = lookUp("source");
        Streamed late = lookUp("source");
        at.purge("source");
        assertThat(at.remnants(at.nowMs)).isEqualTo(Map.of(stream, RemnantKind.RETAINED));

        assertThat(at.put("early", early, 0)).isInstanceOf(ObjectWritten.class);
        at.backUp();
        assertThat(at.sweep()).isEmpty();
        assertThat(((ObjectRejected) at.put("late", late, 0)).reason())
                .isEqualTo(Rejection.LEASE_EXPIRED);
    }

    @Test
    void withoutAPurgeAPurgedStreamGoesWhenTheLeasesOfItsCopiesEnd() {
        Streamed copy = lookUp("source");
        at.purge("source");

        at.advance(10);
        assertThat(at.deleted).isEmpty();
        at.advance(6);

        assertThat(at.deleted).containsExactly(stream);
        assertThat(((ObjectRejected) at.put("copy", copy, 0)).reason())
                .isEqualTo(Rejection.LEASE_EXPIRED);
    }

    @Test
    void theVersionsOfASelfCopyArePurgedOneByOne() {
        ExactVersion original = currentVersion("source");
        copy("source", "source");

        assertThat(at.metadata.execute(Given.purge(at.command(), at.bucket, "source", original)))
                .isInstanceOf(ObjectAccepted.class);
        at.backUp();
        assertThat(report()).containsExactly("source: source");
        assertThat(at.deleted).isEmpty();

        purge("source");
        assertThat(at.deleted).containsExactly(stream);
    }

    @Test
    void aPurgeFindsDeletedNoncurrentVersionsThatShareAStreamWithTheCurrentOne() {
        var versioned = new BucketRules(1, BucketVersioning.ENABLED, false, null);
        at.broadcast(() -> new ApplyBucketRules(at.command(), at.bucket, versioned, null, null));
        ExactVersion original = currentVersion("source");
        copy("source", "source");
        ExactVersion firstCopy = currentVersion("source");
        copy("source", "source");
        at.advance(310);
        for (ExactVersion version : List.of(original, firstCopy)) {
            at.metadata.execute(
                    new DeleteObject(
                            at.command(),
                            at.bucket,
                            "source",
                            new Always(),
                            at.nowMs,
                            version,
                            false));
        }

        purge("source");

        assertThat(at.deleted).containsExactly(stream);
    }

    @Test
    void relocatingTheSourceLeavesTheStreamToTheCopy() {
        copy("source", "copy");
        Streamed moved = at.streamed();
        at.metadata.execute(
                new RelocateData(
                        at.command(),
                        at.bucket,
                        "source",
                        currentVersion("source"),
                        stream,
                        moved,
                        null,
                        RequestOrigin.UNKNOWN));

        purge("source");

        assertThat(at.deleted).containsExactly(moved.firstStream());
        assertThat(report()).containsExactly("source: copy");
    }

    @Test
    void eachCopiedPartHoldsTheStreamOnItsOwn() {
        startUpload();
        copyPart(1, 2);
        copyPart(2, 1);
        at.put("source", at.inline(), 0);
        at.metadata.execute(
                commit(
                        UploadPart.ofOneStream(
                                1,
                                Given.etag(1),
                                1,
                                Map.of(),
                                at.streamed().streams().getFirst())));
        at.advance(600);
        assertThat(at.deleted).isEmpty();

        at.metadata.execute(
                new AbortUpload(at.command(), at.bucket, "upload", Given.upload(1), at.nowMs));
        purge("upload");

        assertThat(at.deleted).contains(stream);
    }

    @Test
    void anUploadTakesNoMoreSlicesThanFitIntoItsRecord() {
        startUpload();
        assertThat(copyPart(1, 5_000)).isInstanceOf(ObjectAccepted.class);

        assertThat(((ObjectRejected) copyPart(2, 2_000)).reason())
                .isEqualTo(Rejection.INVALID_ARGUMENT);
    }

    /** Returns the body of a copy of the key's current version. */
    private Streamed lookUp(String key) {
        at.metadata.advanceLogTime(at.bucket, key);
        FoundVersion found = at.metadata.find(at.bucket, key, null);
        CopyLease lease = requireNonNull(found.copyLease());
        StreamManifest source =
                ((Streamed) requireNonNull(found.row()).version().body()).streams().getFirst();
        return new Streamed(
                List.of(
                        source.withLease(lease.endMs())
                                .withSlice(
                                        new StreamSlice(
                                                ++copyCount,
                                                lease.readMs(),
                                                0,
                                                source.lengthBytes(),
                                                false))));
    }

    private void copy(String from, String to) {
        assertThat(at.put(to, lookUp(from), 0)).isInstanceOf(ObjectWritten.class);
    }

    private void startUpload() {
        at.metadata.execute(
                new StartUpload(
                        at.command(),
                        at.bucket,
                        "upload",
                        Given.upload(1),
                        Given.TEMPLATE,
                        at.nowMs));
    }

    private ObjectReply copyPart(int number, int sliceCount) {
        StreamManifest first = lookUp("source").streams().getFirst();
        StreamManifest next =
                first.withSlice(
                        new StreamSlice(
                                first.copyId(),
                                requireNonNull(first.slice()).readMs(),
                                0,
                                1,
                                true));
        return at.metadata.execute(
                commit(
                        new UploadPart(
                                number,
                                Given.etag(number),
                                1,
                                Map.of(),
                                first,
                                Collections.nCopies(sliceCount - 1, next))));
    }

    private CommitPart commit(UploadPart part) {
        return new CommitPart(at.command(), at.bucket, "upload", Given.upload(1), part, false);
    }

    /** Purges a key and fences the copies in flight, as the command does. */
    private void purge(String key) {
        at.purge(key);
        at.backUp();
        at.sweep();
    }

    private List<String> report() {
        at.sweep();
        return at.purges.shared(new FindSharedPurges(0, null, Bytes.EMPTY)).shared().stream()
                .map(one ->
                        one.purged().key()
                                + (one.untilMs() == 0 ? ": " : ": history of ")
                                + one.holder().key())
                .toList();
    }

    private ExactVersion currentVersion(String key) {
        return new ExactVersion(at.current(key).sequence(), at.current(key).id());
    }
}
