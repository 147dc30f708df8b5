package io.cyxcloud.placement.object.core;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.events.chunk.StreamEvent;
import io.cyxcloud.events.chunk.StreamEvent.StreamReferenced;
import io.cyxcloud.events.chunk.StreamEvent.StreamReleased;
import io.cyxcloud.events.object.ObjectCommand;
import io.cyxcloud.events.object.ObjectCommand.AbortUpload;
import io.cyxcloud.events.object.ObjectCommand.CommitObject;
import io.cyxcloud.events.object.ObjectCommand.CommitPart;
import io.cyxcloud.events.object.ObjectCommand.CompleteUpload;
import io.cyxcloud.events.object.ObjectCommand.DeleteObject;
import io.cyxcloud.events.object.ObjectCommand.StartUpload;
import io.cyxcloud.events.object.PartReference;
import io.cyxcloud.events.object.UploadPart;
import io.cyxcloud.events.object.WriteCondition.Always;
import io.cyxcloud.events.object.WriteCondition.IfAbsent;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.ObjectName;
import io.cyxcloud.events.value.OwnerId;
import io.cyxcloud.events.value.RequestOrigin;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.events.value.VersionId;
import io.cyxcloud.events.value.VersionName;
import io.cyxcloud.placement.api.row.ObjectRow;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class StreamReferencesTest {
    private static final StreamReferences.CommandPosition AT =
            new StreamReferences.CommandPosition(3, 77, 5_000);
    private static final ObjectName KEY = new ObjectName(Given.BUCKET, "k");
    private static final long PART_BYTES = 5 << 20;

    private ObjectState state = ObjectState.EMPTY;

    private List<StreamEvent> when(ObjectCommand command) {
        var decision = ObjectDecider.decide(state, command, Long.MAX_VALUE);
        var derived =
                StreamReferences.derive(
                        state, decision.events(), List.copyOf(state.parts().values()), AT);
        state = ObjectFold.apply(state, decision.events());
        return derived;
    }

    private List<StreamEvent> commit(long number) {
        return when(
                CommitObject.withoutAnnotations(
                        Given.command(number),
                        Given.BUCKET,
                        "k",
                        Given.version(number, 10),
                        new Always()));
    }

    private List<StreamEvent> part(int number, long content) {
        return when(
                new CommitPart(
                        Given.command(100 + content),
                        Given.BUCKET,
                        "k",
                        Given.upload(1),
                        Given.part(number, content, PART_BYTES),
                        false));
    }

    private void start() {
        assertThat(
                        when(
                                new StartUpload(
                                        Given.command(1),
                                        Given.BUCKET,
                                        "k",
                                        Given.upload(1),
                                        Given.TEMPLATE,
                                        5)))
                .isEmpty();
    }

    private List<StreamEvent> complete(UploadPart... parts) {
        return when(
                new CompleteUpload(
                        Given.command(50),
                        Given.BUCKET,
                        "k",
                        Given.upload(1),
                        new VersionId(Given.id(60)),
                        List.of(parts).stream()
                                .map(p -> new PartReference(p.number(), p.etag()))
                                .toList(),
                        new Always(),
                        5,
                        null,
                        RequestOrigin.UNKNOWN,
                        Bytes.EMPTY));
    }

    private static OwnerId upload() {
        return OwnerId.of(Given.upload(1));
    }

    private static StreamEvent referenced(long stream, OwnerId owner, int chunks) {
        return new StreamReferenced(
                new StreamId(Given.id(stream)), owner, chunks, 3, 77, 5_000, KEY, null);
    }

    private static StreamEvent released(long stream, OwnerId owner) {
        return new StreamReleased(
                new StreamId(Given.id(stream)), owner, 3, 77, 5_000, false, 0, null);
    }

    private static OwnerId version(long number) {
        return new OwnerId(Given.id(number));
    }

    @Test
    void commitReferencesStreamAndOverwriteOrDeleteReleasesIt() {
        assertThat(commit(1)).containsExactly(referenced(1, version(1), 1));
        assertThat(commit(1)).as("a retry").isEmpty();
        assertThat(commit(2))
                .containsExactly(released(1, version(1)), referenced(2, version(2), 1));
        assertThat(
                        when(
                                CommitObject.withoutAnnotations(
                                        Given.command(9),
                                        Given.BUCKET,
                                        "k",
                                        Given.version(9, 10),
                                        new IfAbsent())))
                .as("rejected, so its stream becomes an orphan")
                .isEmpty();
        assertThat(
                        when(
                                new DeleteObject(
                                        Given.command(3),
                                        Given.BUCKET,
                                        "k",
                                        new Always(),
                                        6,
                                        null,
                                        false)))
                .containsExactly(released(2, version(2)));
    }

    /**
     * An overwritten stream is retained for as-of reads, so the purge releases it again,
     * permanently.
     */
    @Test
    void purgeReleasesStreamsImmediately() {
        var _ = commit(1);
        ObjectRow past = requireNonNull(state.row());
        var _ = commit(2);
        state = state.withHistory(new KeyHistory(List.of(past, past), Set.of(), 0));
        assertThat(when(Given.purge(Given.command(3), Given.BUCKET, "k", null)))
                .containsExactly(
                        released(2, version(2)),
                        new StreamReleased(
                                new StreamId(Given.id(2)), version(2), 3, 77, 5_000, true, 0, KEY),
                        new StreamReleased(
                                new StreamId(Given.id(1)), version(1), 3, 77, 5_000, true, 0, KEY));
    }

    @Test
    void aReplacedPartIsReleasedAndAnAbortReleasesAll() {
        start();
        assertThat(part(1, 11)).containsExactly(referenced(11, upload(), 2));
        assertThat(part(1, 12))
                .containsExactly(released(11, upload()), referenced(12, upload(), 2));
        assertThat(part(2, 13)).containsExactly(referenced(13, upload(), 2));
        assertThat(when(new AbortUpload(Given.command(20), Given.BUCKET, "k", Given.upload(1), 7)))
                .containsExactlyInAnyOrder(released(12, upload()), released(13, upload()));
    }

    @Test
    void objectInheritsUploadReferencesAndOmittedPartsAreReleased() {
        var _ = commit(5);
        start();
        var _ = part(1, 11);
        var _ = part(2, 12);
        assertThat(complete(Given.part(1, 11, PART_BYTES)))
                .containsExactlyInAnyOrder(released(5, version(5)), released(12, upload()));
        assertThat(commit(6)).containsExactly(released(11, upload()), referenced(6, version(6), 1));
    }

    @Test
    void purgeReleasesDiscardedStreamsUnlessAnotherVersionUsesThem() {
        start();
        var _ = part(1, 11);
        var _ = complete(Given.part(1, 11, PART_BYTES));
        ObjectRow past = requireNonNull(state.row());
        var _ = commit(2);
        List<StreamHold> parts =
                Stream.of(11, 12)
                        .map(id -> new StreamHold(upload(), new StreamId(Given.id(id)), 0))
                        .toList();
        state =
                state.withHistory(
                        new KeyHistory(List.of(past), Set.of(), 0, List.of(), List.of(), parts));
        VersionName current = new VersionName.ExactVersion(0, requireNonNull(state.row()).id());

        assertThat(when(Given.purge(Given.command(3), Given.BUCKET, "k", current)))
                .containsExactly(
                        released(2, version(2)),
                        new StreamReleased(
                                new StreamId(Given.id(2)), version(2), 3, 77, 5_000, true, 0, KEY),
                        new StreamReleased(
                                new StreamId(Given.id(12)), upload(), 3, 77, 5_000, true, 0, KEY));
    }
}
