package io.cyxcloud.placement.object;

import static io.cyxcloud.placement.object.core.Given.BUCKET;
import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.events.object.ObjectCommand;
import io.cyxcloud.events.object.ObjectCommand.AbortUpload;
import io.cyxcloud.events.object.ObjectCommand.CommitPart;
import io.cyxcloud.events.object.ObjectCommand.CompleteUpload;
import io.cyxcloud.events.object.ObjectCommand.DeleteObject;
import io.cyxcloud.events.object.ObjectCommand.StartUpload;
import io.cyxcloud.events.object.PartReference;
import io.cyxcloud.events.object.WriteCondition;
import io.cyxcloud.events.object.WriteCondition.Always;
import io.cyxcloud.events.object.WriteCondition.IfAbsent;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.CommandId;
import io.cyxcloud.events.value.RequestOrigin;
import io.cyxcloud.events.value.UploadId;
import io.cyxcloud.placement.api.query.ObjectReply;
import io.cyxcloud.placement.api.query.ObjectReply.ObjectRejected;
import io.cyxcloud.placement.api.query.ObjectReply.ObjectWritten;
import io.cyxcloud.placement.api.query.Rejection;
import io.cyxcloud.placement.model.MapStore;
import io.cyxcloud.placement.object.core.Given;
import io.cyxcloud.placement.object.core.ObjectDecider;
import io.cyxcloud.placement.object.core.ObjectFold;
import io.cyxcloud.placement.object.core.ObjectState;
import io.cyxcloud.placement.store.Rows;
import java.util.List;
import org.junit.jupiter.api.Test;

class UploadIndexesTest {
    private final Rows rows = new Rows(new MapStore());
    private final ObjectTables tables = new ObjectTables(rows);
    private long commandCount;

    @Test
    void onlyUploadsThatOverlapAWriteConflictAndNoRowRemains() {
        UploadId loser = start(1);
        assertThat(complete(start(2), new IfAbsent())).isInstanceOf(ObjectWritten.class);
        delete();
        UploadId later = start(3);
        assertThat(complete(loser, new IfAbsent()))
                .isEqualTo(new ObjectRejected(Rejection.CONDITIONAL_CONFLICT, "If-None-Match"));
        assertThat(complete(later, new IfAbsent())).isInstanceOf(ObjectWritten.class);
        assertThat(List.of(hasRows('U'), hasRows('W'))).containsOnly(true);

        apply(new AbortUpload(command(), BUCKET, "k", loser, 1));
        delete();
        assertThat(List.of(hasRows('U'), hasRows('W'))).containsOnly(false);
    }

    private boolean hasRows(char table) {
        return !rows.isEmpty(ObjectKeys.ofBucket(table, BUCKET));
    }

    private UploadId start(int number) {
        UploadId upload = Given.upload(number);
        apply(new StartUpload(command(), BUCKET, "k", upload, Given.TEMPLATE, 1));
        apply(new CommitPart(command(), BUCKET, "k", upload, Given.part(1, 7, 10), false));
        return upload;
    }

    private ObjectReply complete(UploadId upload, WriteCondition condition) {
        List<PartReference> parts = List.of(new PartReference(1, Given.etag(7)));
        return apply(
                new CompleteUpload(
                        command(),
                        BUCKET,
                        "k",
                        upload,
                        upload.version(),
                        parts,
                        condition,
                        1,
                        null,
                        RequestOrigin.UNKNOWN,
                        Bytes.EMPTY));
    }

    private void delete() {
        apply(new DeleteObject(command(), BUCKET, "k", new Always(), 1, null, false));
    }

    private CommandId command() {
        return Given.command(++commandCount);
    }

    private ObjectReply apply(ObjectCommand command) {
        ObjectState before = tables.load(command);
        var decision = ObjectDecider.decide(before, command, 1);
        tables.store(
                command,
                before,
                ObjectFold.apply(before, decision.events()),
                new CommandTimestamp(1, commandCount));
        return decision.reply();
    }
}
