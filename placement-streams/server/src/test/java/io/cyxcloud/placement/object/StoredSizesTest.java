package io.cyxcloud.placement.object;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.events.object.ObjectCommand;
import io.cyxcloud.events.object.ObjectCommand.CommitObject;
import io.cyxcloud.events.object.ObjectCommand.CommitPart;
import io.cyxcloud.events.object.ObjectCommand.DeleteObject;
import io.cyxcloud.events.object.ObjectCommand.StartUpload;
import io.cyxcloud.events.object.WriteCondition.Always;
import io.cyxcloud.events.value.UploadId;
import io.cyxcloud.placement.api.query.StoredSize;
import io.cyxcloud.placement.model.MapStore;
import io.cyxcloud.placement.object.core.Given;
import io.cyxcloud.placement.object.core.ObjectDecider;
import io.cyxcloud.placement.object.core.ObjectFold;
import io.cyxcloud.placement.object.core.ObjectState;
import io.cyxcloud.placement.store.Rows;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** Covers the size accounting cases that {@code VersionModelTest} does not reach. */
class StoredSizesTest {
    private static final UploadId UPLOAD = new UploadId(new UUID(1, 2));

    private final MapStore store = new MapStore();
    private final ObjectTables tables = new ObjectTables(new Rows(store));

    private void apply(ObjectCommand command) {
        ObjectState before = tables.load(command);
        ObjectState after =
                ObjectFold.apply(before, ObjectDecider.decide(before, command, 1).events());
        tables.store(command, before, after, new CommandTimestamp(1, 1));
    }

    private void assertHolds(long objectCount, long sizeBytes) {
        assertThat(tables.size(Given.BUCKET)).isEqualTo(new StoredSize(objectCount, sizeBytes));
    }

    @Test
    void countsPartsOfInProgressUpload() {
        apply(new StartUpload(Given.command(1), Given.BUCKET, "a", UPLOAD, Given.TEMPLATE, 1));
        apply(
                new CommitPart(
                        Given.command(2), Given.BUCKET, "a", UPLOAD, Given.part(1, 7, 100), false));
        apply(
                new CommitPart(
                        Given.command(3), Given.BUCKET, "a", UPLOAD, Given.part(2, 8, 50), false));
        apply(
                new CommitPart(
                        Given.command(4), Given.BUCKET, "a", UPLOAD, Given.part(2, 9, 30), false));
        assertHolds(0, 130);
        apply(new ObjectCommand.AbortUpload(Given.command(5), Given.BUCKET, "a", UPLOAD, 1));
        assertHolds(0, 0);
    }

    @Test
    void sizesFollowCommitsAndDeletes() {
        assertHolds(0, 0);
        apply(commit(1, "a"));
        apply(commit(2, "b"));
        assertHolds(2, 20);
        apply(new DeleteObject(Given.command(4), Given.BUCKET, "a", new Always(), 1, null, false));
        assertHolds(1, 10);
    }

    private static CommitObject commit(long content, String key) {
        return CommitObject.withoutAnnotations(
                Given.command(content),
                Given.BUCKET,
                key,
                Given.version(content, 10),
                new Always());
    }
}
