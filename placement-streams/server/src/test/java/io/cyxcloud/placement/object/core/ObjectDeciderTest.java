package io.cyxcloud.placement.object.core;

import static io.cyxcloud.placement.object.core.Given.BUCKET;
import static io.cyxcloud.placement.object.core.Given.TEMPLATE;
import static io.cyxcloud.placement.object.core.Given.command;
import static io.cyxcloud.placement.object.core.Given.deletion;
import static io.cyxcloud.placement.object.core.Given.etag;
import static io.cyxcloud.placement.object.core.Given.part;
import static io.cyxcloud.placement.object.core.Given.upload;
import static io.cyxcloud.placement.object.core.Given.version;
import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.events.codec.AvroCodec;
import io.cyxcloud.events.object.ChecksumType;
import io.cyxcloud.events.object.ObjectAttributes;
import io.cyxcloud.events.object.ObjectBody.Streamed;
import io.cyxcloud.events.object.ObjectCommand;
import io.cyxcloud.events.object.ObjectCommand.AbortUpload;
import io.cyxcloud.events.object.ObjectCommand.CommitObject;
import io.cyxcloud.events.object.ObjectCommand.CommitPart;
import io.cyxcloud.events.object.ObjectCommand.CompleteUpload;
import io.cyxcloud.events.object.ObjectCommand.DeleteObject;
import io.cyxcloud.events.object.ObjectCommand.FenceBucket;
import io.cyxcloud.events.object.ObjectCommand.StartUpload;
import io.cyxcloud.events.object.ObjectCommand.UnfenceBucket;
import io.cyxcloud.events.object.ObjectEvent;
import io.cyxcloud.events.object.ObjectEvent.BucketFenced;
import io.cyxcloud.events.object.ObjectEvent.BucketUnfenced;
import io.cyxcloud.events.object.ObjectEvent.ObjectCommitted;
import io.cyxcloud.events.object.ObjectEvent.ObjectDeleted;
import io.cyxcloud.events.object.ObjectEvent.PartCommitted;
import io.cyxcloud.events.object.ObjectEvent.UploadAborted;
import io.cyxcloud.events.object.ObjectEvent.UploadCompleted;
import io.cyxcloud.events.object.ObjectEvent.UploadStarted;
import io.cyxcloud.events.object.ObjectTemplate;
import io.cyxcloud.events.object.PartReference;
import io.cyxcloud.events.object.UploadChecksum;
import io.cyxcloud.events.object.UploadPart;
import io.cyxcloud.events.object.WriteCondition;
import io.cyxcloud.events.object.WriteCondition.Always;
import io.cyxcloud.events.object.WriteCondition.IfAbsent;
import io.cyxcloud.events.object.WriteCondition.IfEtag;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.RequestOrigin;
import io.cyxcloud.events.value.VersionId;
import io.cyxcloud.placement.api.query.ObjectReply;
import io.cyxcloud.placement.api.query.ObjectReply.ObjectAccepted;
import io.cyxcloud.placement.api.query.ObjectReply.ObjectRejected;
import io.cyxcloud.placement.api.query.ObjectReply.ObjectWritten;
import io.cyxcloud.placement.api.query.ObjectReply.PartitionFenced;
import io.cyxcloud.placement.api.query.Rejection;
import io.cyxcloud.placement.runtime.core.Decision;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class ObjectDeciderTest {
    private static final long MIB = 1 << 20;

    private static ObjectState given(ObjectEvent... events) {
        return ObjectFold.apply(ObjectState.EMPTY, Arrays.asList(events));
    }

    private static Decision<ObjectEvent, ObjectReply> when(
            ObjectState state, ObjectCommand command) {
        return ObjectDecider.decide(state, command, Long.MAX_VALUE);
    }

    private static ObjectCommitted committed(long number) {
        return new ObjectCommitted(
                command(number),
                BUCKET,
                "k",
                version(number, 10),
                null,
                0,
                true,
                RequestOrigin.UNKNOWN);
    }

    private static CommitObject commit(long number, WriteCondition condition) {
        return CommitObject.withoutAnnotations(
                command(number), BUCKET, "k", version(number, 10), condition);
    }

    private static ObjectWritten written(long number) {
        return new ObjectWritten(
                new VersionId(Given.id(number)),
                etag(number),
                10,
                1_000 + number,
                Map.of(),
                null,
                null,
                null);
    }

    private static void assertRejected(
            Decision<ObjectEvent, ObjectReply> decision, Rejection reason) {
        assertThat(decision.events()).isEmpty();
        assertThat(decision.reply())
                .isInstanceOfSatisfying(
                        ObjectRejected.class, r -> assertThat(r.reason()).isEqualTo(reason));
    }

    @Test
    void aCommitReplacesTheVersion() {
        assertThat(when(given(committed(1)), commit(2, new Always())))
                .isEqualTo(Decision.of(written(2), committed(2)));
    }

    @Test
    void retriedCommitGetsSameReplyWithoutEvent() {
        assertThat(when(given(committed(1)), commit(1, new IfAbsent())))
                .isEqualTo(Decision.reply(written(1)));
    }

    @Test
    void enforcesWriteConditions() {
        assertRejected(
                when(given(committed(1)), commit(2, new IfAbsent())),
                Rejection.PRECONDITION_FAILED);
        assertRejected(
                when(given(committed(1)), commit(2, new IfEtag(etag(9)))),
                Rejection.PRECONDITION_FAILED);
        assertRejected(when(given(), commit(2, new IfEtag(etag(9)))), Rejection.NO_SUCH_KEY);
        assertRejected(
                when(given(committed(1)), commit(2, new IfAbsent(etag(1)))),
                Rejection.PRECONDITION_FAILED);
        assertThat(when(given(committed(1)), commit(2, new IfAbsent(etag(9)))).events()).hasSize(1);
        assertThat(when(given(), commit(2, new IfAbsent(etag(9)))).events()).hasSize(1);
        assertThat(when(given(), commit(2, new IfAbsent())).events()).hasSize(1);
        assertThat(when(given(committed(1)), commit(2, new IfEtag(etag(1)))).events()).hasSize(1);
        assertThat(when(given(committed(1)), commit(2, new IfEtag("*"))).events()).hasSize(1);
    }

    @Test
    void limitsKeyLength() {
        String longest = "k".repeat(1_024);
        assertThat(
                        when(
                                        given(),
                                        CommitObject.withoutAnnotations(
                                                command(1),
                                                BUCKET,
                                                longest,
                                                version(1, 1),
                                                new Always()))
                                .events())
                .hasSize(1);
        assertRejected(
                when(
                        given(),
                        CommitObject.withoutAnnotations(
                                command(1), BUCKET, longest + "k", version(1, 1), new Always())),
                Rejection.INVALID_ARGUMENT);
    }

    @Test
    void acceptsDeletionOfMissingKey() {
        DeleteObject delete =
                new DeleteObject(command(3), BUCKET, "k", new Always(), 7, null, false);
        assertThat(when(given(), delete)).isEqualTo(Decision.reply(new ObjectAccepted()));
        assertThat(when(given(committed(1)), delete))
                .isEqualTo(
                        Decision.of(
                                new ObjectAccepted(),
                                new ObjectDeleted(
                                        BUCKET,
                                        "k",
                                        new VersionId(Given.id(1)),
                                        7,
                                        0,
                                        RequestOrigin.UNKNOWN)));
    }

    @Test
    void fencedBucketRejectsAllCommands() {
        ObjectState fenced = given(started(), new BucketFenced(BUCKET, deletion(1), false));
        assertRejected(when(fenced, commit(2, new Always())), Rejection.BUCKET_FENCED);
        assertRejected(
                when(
                        fenced,
                        new DeleteObject(command(3), BUCKET, "k", new Always(), 7, null, false)),
                Rejection.BUCKET_FENCED);
        assertRejected(
                when(fenced, new StartUpload(command(4), BUCKET, "k", upload(2), TEMPLATE, 7)),
                Rejection.BUCKET_FENCED);
        assertRejected(
                when(
                        fenced,
                        new CommitPart(command(5), BUCKET, "k", upload(1), part(1, 1, 1), false)),
                Rejection.BUCKET_FENCED);
        assertRejected(when(fenced, complete(1)), Rejection.BUCKET_FENCED);
    }

    @Test
    void fenceReportsEmptinessAndReplacesPreviousFence() {
        FenceBucket seal = new FenceBucket(command(1), BUCKET, deletion(2));
        assertThat(when(given(new BucketFenced(BUCKET, deletion(1), false)), seal))
                .isEqualTo(
                        Decision.of(
                                new PartitionFenced(true, 0),
                                new BucketFenced(BUCKET, deletion(2), true)));
    }

    @Test
    void onlyMatchingDeletionLiftsFence() {
        ObjectState fenced = given(new BucketFenced(BUCKET, deletion(2), true));
        assertThat(when(fenced, new UnfenceBucket(command(1), BUCKET, deletion(1))))
                .isEqualTo(Decision.reply(new ObjectAccepted()));
        assertThat(when(fenced, new UnfenceBucket(command(1), BUCKET, deletion(2))))
                .isEqualTo(
                        Decision.of(new ObjectAccepted(), new BucketUnfenced(BUCKET, deletion(2))));
    }

    @Test
    void assemblesMultipartUpload() {
        ObjectState state =
                given(
                        started(),
                        partCommitted(1, 11, 5 * MIB),
                        partCommitted(2, 12, 5 * MIB),
                        partCommitted(9, 19, 3));
        Decision<ObjectEvent, ObjectReply> decision = when(state, complete(1, 2, 9));
        // The md5sum of the three binary MD5 digests.
        String etag = UploadAssembly.etag(List.copyOf(state.parts().values()));
        assertThat(etag).isEqualTo("dd04464ce37f7cb34d4df11d77c9a75a-3");
        assertThat(decision.reply())
                .isEqualTo(
                        new ObjectWritten(
                                new VersionId(Given.id(77)),
                                etag,
                                10 * MIB + 3,
                                99,
                                Map.of(),
                                null,
                                null,
                                null));
        assertThat(decision.events()).hasSize(2);
        assertThat(decision.events().get(0))
                .isInstanceOfSatisfying(
                        ObjectCommitted.class,
                        event -> {
                            assertThat(event.fromUpload()).isEqualTo(upload(1));
                            assertThat(event.version().attributes().headers())
                                    .isEqualTo(TEMPLATE.attributes().headers());
                            assertThat(((Streamed) event.version().body()).streams()).hasSize(3);
                        });
        assertThat(decision.events().get(1)).isInstanceOf(UploadCompleted.class);
        ObjectState after = ObjectFold.apply(state, decision.events());
        assertThat(after.upload()).isNull();
        assertThat(after.parts()).isEmpty();
        assertThat(when(after, complete(1, 2, 9)))
                .as("a repeat")
                .isEqualTo(Decision.reply(decision.reply()));
    }

    @Test
    void onlyAnIdenticalRequestCompletesAnUploadAgain() {
        ObjectState open =
                given(started(), partCommitted(1, 11, 5 * MIB), partCommitted(2, 12, 5 * MIB));
        Decision<ObjectEvent, ObjectReply> first = when(open, complete(1));
        ObjectState done = ObjectFold.apply(open, first.events());
        List<PartReference> same = complete(1).parts();

        assertThat(when(done, retry(same, new Always(), null, Bytes.EMPTY)))
                .isEqualTo(Decision.reply(first.reply()));
        for (CompleteUpload other :
                List.of(
                        retry(complete(1, 2).parts(), new Always(), null, Bytes.EMPTY),
                        retry(
                                List.of(new PartReference(2, etag(11))),
                                new Always(),
                                null,
                                Bytes.EMPTY),
                        retry(
                                List.of(new PartReference(1, etag(12))),
                                new Always(),
                                null,
                                Bytes.EMPTY),
                        retry(same, new WriteCondition.IfAbsent(), null, Bytes.EMPTY),
                        retry(same, new WriteCondition.IfEtag("*"), null, Bytes.EMPTY),
                        retry(same, new WriteCondition.Imported(null, "", "e"), null, Bytes.EMPTY),
                        retry(same, new Always(), null, Bytes.ofHex("01")))) {
            assertRejected(when(done, other), Rejection.NO_SUCH_UPLOAD);
        }
        assertRejected(
                when(done, retry(same, new Always(), "AAAAAA==", Bytes.EMPTY)),
                Rejection.BAD_DIGEST);
    }

    /** A client's retry is another command. */
    private static CompleteUpload retry(
            List<PartReference> parts,
            WriteCondition condition,
            @Nullable String checksum,
            Bytes listedChecksums) {
        return new CompleteUpload(
                command(51),
                BUCKET,
                "k",
                upload(1),
                complete().version(),
                parts,
                condition,
                100,
                checksum,
                RequestOrigin.UNKNOWN,
                listedChecksums);
    }

    @Test
    void derivesUploadChecksumFromParts() {
        UploadChecksum rule = new UploadChecksum("CRC32", ChecksumType.COMPOSITE);
        ObjectTemplate template = new ObjectTemplate(ObjectAttributes.DEFAULT, rule, null);
        UploadPart plain = part(1, 11, 5 * MIB);
        UploadPart part =
                UploadPart.ofOneStream(
                        1, plain.etag(), 5, Map.of("CRC32", "AAAAAA=="), plain.stream());
        ObjectState state =
                given(
                        new UploadStarted(
                                command(40),
                                BUCKET,
                                "k",
                                upload(1),
                                template,
                                7,
                                RequestOrigin.UNKNOWN),
                        new PartCommitted(BUCKET, "k", upload(1), part, RequestOrigin.UNKNOWN));
        // The CRC-32 of four zero bytes.
        assertThat(when(state, complete(1)).reply())
                .isInstanceOfSatisfying(
                        ObjectWritten.class,
                        written ->
                                assertThat(written.checksums())
                                        .isEqualTo(Map.of("CRC32", "IUTfHA==-1")));
        assertThat(when(state, expecting("IUTfHA==-1")).events()).hasSize(2);
        assertThat(when(state, expecting("IUTfHA==")).events()).hasSize(2);
        assertRejected(when(state, expecting("AAAAAA==-1")), Rejection.BAD_DIGEST);
        ObjectState without = given(started(), partCommitted(1, 11, 5 * MIB));
        assertRejected(when(without, expecting("IUTfHA==-1")), Rejection.BAD_DIGEST);
    }

    @Test
    void anObjectOfTenThousandPartsFitsIntoARecord() {
        UploadChecksum rule = new UploadChecksum("SHA512", ChecksumType.COMPOSITE);
        ObjectTemplate template = new ObjectTemplate(ObjectAttributes.DEFAULT, rule, null);
        Map<String, String> sha = Map.of("SHA512", "A".repeat(86) + "==");
        int[] numbers = IntStream.rangeClosed(1, UploadPart.NUMBER_MAX).toArray();
        Map<Integer, UploadPart> parts = new TreeMap<>();
        for (int number : numbers) {
            UploadPart plain = part(number, 10 + number, 5 * MIB);
            parts.put(number, UploadPart.ofOneStream(number, plain.etag(), 5, sha, plain.stream()));
        }
        var version = UploadAssembly.assemble(template, parts, complete(numbers));
        var event =
                new ObjectCommitted(
                        command(50),
                        BUCKET,
                        "k",
                        version,
                        upload(1),
                        0,
                        true,
                        RequestOrigin.UNKNOWN);
        assertThat(AvroCodec.forEvents(ObjectEvent.class).encode(event))
                .hasSizeBetween(1 << 20, Topics.RECORD_BYTES_MAX * 9 / 10);
    }

    private static CompleteUpload expecting(String checksum) {
        CompleteUpload c = complete(1);
        return new CompleteUpload(
                c.commandId(),
                c.bucket(),
                c.key(),
                c.upload(),
                c.version(),
                c.parts(),
                c.condition(),
                c.atMs(),
                checksum,
                RequestOrigin.UNKNOWN,
                Bytes.EMPTY);
    }

    @Test
    void rejectsMissingUnorderedOrUndersizedParts() {
        ObjectState state =
                given(started(), partCommitted(1, 11, 5 * MIB - 1), partCommitted(2, 12, 5 * MIB));
        assertRejected(when(state, complete()), Rejection.INVALID_ARGUMENT);
        assertRejected(when(state, complete(2, 1)), Rejection.INVALID_PART_ORDER);
        assertRejected(when(state, complete(2, 2)), Rejection.INVALID_PART_ORDER);
        assertRejected(when(state, complete(2, 3)), Rejection.INVALID_PART);
        assertRejected(when(state, complete(1, 2)), Rejection.ENTITY_TOO_SMALL);
        assertThat(when(state, complete(1)).events()).hasSize(2);
        CompleteUpload wrongEtag =
                new CompleteUpload(
                        command(50),
                        BUCKET,
                        "k",
                        upload(1),
                        new VersionId(Given.id(77)),
                        List.of(new PartReference(1, etag(12))),
                        new Always(),
                        99,
                        null,
                        RequestOrigin.UNKNOWN,
                        Bytes.EMPTY);
        assertRejected(when(state, wrongEtag), Rejection.INVALID_PART);
    }

    @Test
    void rejectsCommandsForAbortedUpload() {
        ObjectState aborted =
                given(
                        started(),
                        new UploadAborted(BUCKET, "k", upload(1), 8, RequestOrigin.UNKNOWN));
        assertRejected(when(aborted, complete(1)), Rejection.NO_SUCH_UPLOAD);
        assertRejected(
                when(aborted, new AbortUpload(command(6), BUCKET, "k", upload(1), 9)),
                Rejection.NO_SUCH_UPLOAD);
        assertRejected(
                when(
                        aborted,
                        new CommitPart(command(5), BUCKET, "k", upload(1), part(1, 1, 1), false)),
                Rejection.NO_SUCH_UPLOAD);
    }

    @Test
    void acceptsRetriedAndReplacedParts() {
        ObjectState state = given(started(), partCommitted(1, 11, 10));
        assertThat(
                        when(
                                state,
                                new CommitPart(
                                        command(5),
                                        BUCKET,
                                        "k",
                                        upload(1),
                                        part(1, 11, 10),
                                        false)))
                .isEqualTo(Decision.reply(new ObjectAccepted()));
        assertThat(
                        when(
                                        state,
                                        new CommitPart(
                                                command(6),
                                                BUCKET,
                                                "k",
                                                upload(1),
                                                part(1, 12, 20),
                                                false))
                                .events())
                .containsExactly(partCommitted(1, 12, 20));
    }

    private static UploadStarted started() {
        return new UploadStarted(
                command(40), BUCKET, "k", upload(1), TEMPLATE, 7, RequestOrigin.UNKNOWN);
    }

    private static PartCommitted partCommitted(int number, long content, long lengthBytes) {
        return new PartCommitted(
                BUCKET, "k", upload(1), part(number, content, lengthBytes), RequestOrigin.UNKNOWN);
    }

    private static CompleteUpload complete(int... numbers) {
        return new CompleteUpload(
                command(50),
                BUCKET,
                "k",
                upload(1),
                new VersionId(Given.id(77)),
                Arrays.stream(numbers).mapToObj(n -> new PartReference(n, etag(10 + n))).toList(),
                new Always(),
                99,
                null,
                RequestOrigin.UNKNOWN,
                Bytes.EMPTY);
    }
}
