package io.cyxcloud.placement.client.routing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cyxcloud.events.bucket.BucketCommand.CreateBucket;
import io.cyxcloud.events.object.ObjectCommand.CommitObject;
import io.cyxcloud.events.object.WriteCondition.Always;
import io.cyxcloud.events.topic.Topic;
import io.cyxcloud.placement.api.Metadata;
import io.cyxcloud.placement.api.MetadataUnavailableException;
import io.cyxcloud.placement.api.query.ListQuery;
import io.cyxcloud.placement.api.query.ListedObject;
import io.cyxcloud.placement.client.RoutedMetadata;
import io.cyxcloud.placement.model.SimulatedPlacement;
import io.cyxcloud.placement.object.core.Given;
import io.cyxcloud.placement.query.EndOffsetSource;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Verifies that an instance without access to the event log serves only stale reads. */
class StaleReadsTest {
    private static final ListQuery ALL = new ListQuery(Given.BUCKET, "", "", "", 1_000);
    private final SimulatedPlacement placement = new SimulatedPlacement(3);

    private final Metadata metadata = metadata(placement, Duration.ofSeconds(10));
    private final Metadata isolated =
            metadata(
                    new EndOffsetSource() {
                        @Override
                        public CompletableFuture<Long> endOffset(Topic<?> topic, int partition) {
                            return new CompletableFuture<>();
                        }

                        @Override
                        public void close() {}
                    },
                    Duration.ofMillis(50));

    private Metadata metadata(EndOffsetSource ends, Duration deadline) {
        return new RoutedMetadata(placement.queries(ends), placement, deadline);
    }

    @Test
    void staleReadsWorkWithoutEventLog() {
        var _ =
                metadata.execute(
                        new CreateBucket(Given.command(1), "bucket", Given.BUCKET, "o", "", 1));
        write(2, "a");
        Metadata staleOk = isolated.staleOk();
        assertThat(staleOk.resolve("bucket")).isEqualTo(metadata.bucket("bucket"));
        assertThat(staleOk.find(Given.BUCKET, "a", null))
                .isEqualTo(metadata.find(Given.BUCKET, "a", null));
        write(3, "b");
        assertThat(staleOk.list(ALL).entries())
                .extracting(ListedObject::key)
                .containsExactly("a", "b");
        assertThat(staleOk.rules("bucket")).isEqualTo(metadata.rules("bucket"));

        assertThatThrownBy(() -> isolated.bucket("bucket"))
                .isInstanceOf(MetadataUnavailableException.class);
        assertThatThrownBy(() -> isolated.find(Given.BUCKET, "a", null))
                .isInstanceOf(MetadataUnavailableException.class);
        assertThatThrownBy(() -> isolated.list(ALL))
                .isInstanceOf(MetadataUnavailableException.class);
    }

    @Test
    void staleViewRejectsCommands() {
        assertThatThrownBy(() -> metadata.staleOk().execute(commit(1, "a")))
                .isInstanceOf(MetadataUnavailableException.class)
                .hasCauseInstanceOf(UnsupportedOperationException.class);
    }

    private void write(long number, String key) {
        var _ = metadata.execute(commit(number, key));
    }

    private static CommitObject commit(long number, String key) {
        return CommitObject.withoutAnnotations(
                Given.command(number), Given.BUCKET, key, Given.version(number, 5), new Always());
    }
}
