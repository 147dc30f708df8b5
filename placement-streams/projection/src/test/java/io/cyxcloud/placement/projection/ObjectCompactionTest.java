package io.cyxcloud.placement.projection;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.events.object.ObjectEvent;
import io.cyxcloud.events.object.ObjectEvent.DeleteMarkerCreated;
import io.cyxcloud.events.object.ObjectEvent.ObjectDeleted;
import io.cyxcloud.events.object.ObjectEvent.ObjectLegalHoldSet;
import io.cyxcloud.events.value.RequestOrigin;
import io.cyxcloud.events.value.VersionId;
import io.cyxcloud.placement.object.core.Given;
import io.cyxcloud.testkit.Compactions;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A baseline must not keep the key name of a version that is gone. */
class ObjectCompactionTest {
    private static final VersionId ID = new VersionId(Given.id(1));

    @Test
    void aDeletedKeyLeavesNothing() {
        assertThat(keep(version(1, false), attribute(1), deleted(1))).isEmpty();
    }

    @Test
    void attributesLeaveWithANullVersionThatWasReplacedUnderAnotherSequence() {
        assertThat(keep(version(1, true), attribute(1), version(2, true), deleted(2))).isEmpty();
    }

    @Test
    void aReusedSequenceIsANewVersion() {
        assertThat(
                        keep(
                                version(1, true),
                                attribute(1),
                                version(2, true),
                                deleted(2),
                                version(1, false),
                                attribute(1),
                                version(2, true)))
                .containsExactly(version(1, false), attribute(1), version(2, true));
    }

    @Test
    void eachPartitionKeepsItsShareOfASize() {
        var parent = new ObjectEvent.SharedSizeChanged(Given.BUCKET, 0, 2, 20);
        var child = new ObjectEvent.SharedSizeChanged(Given.BUCKET, 1, -1, -10);
        assertThat(keep(parent, child)).containsExactly(parent, child);
    }

    private static List<ObjectEvent> keep(ObjectEvent... events) {
        return Compactions.keep(List.of(events), event -> event, List.of());
    }

    private static ObjectEvent version(long sequence, boolean isNull) {
        return new DeleteMarkerCreated(
                Given.command(1),
                Given.BUCKET,
                "k",
                ID,
                sequence,
                isNull,
                0,
                RequestOrigin.UNKNOWN);
    }

    private static ObjectEvent attribute(long sequence) {
        return new ObjectLegalHoldSet(
                Given.BUCKET, "k", ID, sequence, false, 0, RequestOrigin.UNKNOWN);
    }

    private static ObjectEvent deleted(long sequence) {
        return new ObjectDeleted(Given.BUCKET, "k", ID, 0, sequence, RequestOrigin.UNKNOWN);
    }
}
