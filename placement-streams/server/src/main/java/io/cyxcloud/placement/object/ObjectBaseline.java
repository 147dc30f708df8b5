package io.cyxcloud.placement.object;

import io.cyxcloud.events.object.ObjectEvent;
import io.cyxcloud.events.object.ObjectEvent.AnnotationsChanged;
import io.cyxcloud.events.object.ObjectEvent.DeleteMarkerCreated;
import io.cyxcloud.events.object.ObjectEvent.ObjectCommitted;
import io.cyxcloud.events.object.ObjectEvent.PartCommitted;
import io.cyxcloud.events.object.ObjectEvent.ReplicationRecorded;
import io.cyxcloud.events.object.ObjectEvent.SharedSizeChanged;
import io.cyxcloud.events.object.ObjectEvent.UploadStarted;
import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.events.value.ReplicationState;
import io.cyxcloud.events.value.RequestOrigin;
import io.cyxcloud.events.value.SystemBucket;
import io.cyxcloud.events.value.VersionName.ExactVersion;
import io.cyxcloud.placement.api.query.StoredSize;
import io.cyxcloud.placement.api.row.GrowthPhase;
import io.cyxcloud.placement.api.row.ObjectRow;
import io.cyxcloud.placement.api.row.UploadRow;
import io.cyxcloud.placement.api.row.VersionRow;
import io.cyxcloud.placement.store.Rows;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.utils.Bytes;

/**
 * Turns the rows of an object partition into events that create them. A row does not have the
 * origin of its request. Not thread-safe.
 */
public final class ObjectBaseline {
    private static final RequestOrigin ORIGIN = RequestOrigin.UNKNOWN;

    private final int partition;
    private final Rows earlier;

    /**
     * Starts before the first row.
     *
     * @param earlier an empty store for the rows that later ones refer to
     */
    public ObjectBaseline(int partition, Rows earlier) {
        this.partition = partition;
        this.earlier = earlier;
    }

    /**
     * Returns the events of the next row in key order. They are not redacted.
     *
     * @throws IOException during a growth, when a row can be in two partitions
     */
    public List<ObjectEvent> events(byte[] key, byte[] value) throws IOException {
        Bytes at = Bytes.wrap(key);
        if (key[0] == 'A' || key[0] == 'S') {
            earlier.putBytes(at, value);
        } else if (at.equals(ObjectKeys.layout())
                && GrowthTables.LAYOUT.decode(value).phase() != GrowthPhase.STABLE) {
            throw new IOException("the archive gets no baseline while the partition count grows");
        }
        if ("Sopuv".indexOf(key[0]) < 0 || ObjectKeys.bucketOf(at).equals(SystemBucket.ID)) {
            return List.of();
        }
        BucketId bucket = ObjectKeys.bucketOf(at);
        return switch (key[0]) {
            case 'o' ->
                    version(bucket, ObjectKeys.objectKey(at), VersionTables.OBJECT.decode(value));
            case 'v' ->
                    version(bucket, ObjectKeys.versionKey(at), VersionTables.VERSION.decode(value));
            case 'p' ->
                    List.of(
                            new PartCommitted(
                                    bucket,
                                    ObjectKeys.partKey(at),
                                    ObjectKeys.partUpload(at),
                                    ObjectTables.PART.decode(value),
                                    ORIGIN));
            case 'u' -> {
                UploadRow row = ObjectTables.UPLOAD.decode(value);
                yield List.of(
                        new UploadStarted(
                                row.lastCommand(),
                                bucket,
                                ObjectKeys.uploadKey(at),
                                row.upload(),
                                row.template(),
                                row.startedMs(),
                                ORIGIN));
            }
            default -> {
                StoredSize size = new StoredSizes(earlier).shared(bucket);
                yield List.of(
                        new SharedSizeChanged(
                                bucket, partition, size.objectCount(), size.sizeBytes()));
            }
        };
    }

    private List<ObjectEvent> version(BucketId bucket, String key, VersionRow row) {
        long sequence = row.sequence();
        List<ObjectEvent> events = new ArrayList<>();
        events.add(
                row instanceof ObjectRow object
                        ? new ObjectCommitted(
                                row.lastCommand(),
                                bucket,
                                key,
                                object.version(),
                                object.fromUpload(),
                                sequence,
                                row.nullVersion(),
                                ORIGIN)
                        : new DeleteMarkerCreated(
                                row.lastCommand(),
                                bucket,
                                key,
                                row.id(),
                                sequence,
                                row.nullVersion(),
                                row.modifiedMs(),
                                ORIGIN));
        ReplicationState state = row.replication();
        if (state != null && state.replicaOf() != null) {
            var version = new ExactVersion(sequence, row.id());
            events.add(new ReplicationRecorded(bucket, key, version, state, ORIGIN));
        }
        StoredSize total =
                earlier.find(
                        AnnotationTables.TOTAL, ObjectKeys.annotationTotal(bucket, key, row.id()));
        if (total != null) {
            events.add(
                    new AnnotationsChanged(
                            bucket,
                            key,
                            row.id(),
                            sequence,
                            List.of(),
                            null,
                            List.of(),
                            total.sizeBytes(),
                            ORIGIN));
        }
        return events;
    }
}
