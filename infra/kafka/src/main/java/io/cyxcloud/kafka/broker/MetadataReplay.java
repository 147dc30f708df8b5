package io.cyxcloud.kafka.broker;

import java.util.Set;
import org.apache.kafka.common.metadata.AbortTransactionRecord;
import org.apache.kafka.common.metadata.BeginTransactionRecord;
import org.apache.kafka.common.metadata.EndTransactionRecord;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.record.ControlRecordType;
import org.apache.kafka.common.record.ControlRecordUtils;
import org.apache.kafka.common.record.RecordBatch;
import org.apache.kafka.image.MetadataDelta;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.MetadataProvenance;
import org.apache.kafka.metadata.MetadataRecordSerde;
import org.apache.kafka.raft.VoterSet;

/** Folds the batches of a controller's log without a running controller. Not thread-safe. */
public final class MetadataReplay {
    private final MetadataDelta delta =
            new MetadataDelta.Builder().setImage(MetadataImage.EMPTY).build();
    private Set<Integer> voters = Set.of();

    /** Applies the next batch, whether or not it is committed. */
    public void add(RecordBatch batch) {
        for (var record : batch) {
            if (!batch.isControlBatch()) {
                var message =
                        MetadataRecordSerde.INSTANCE
                                .read(new ByteBufferAccessor(record.value()), record.valueSize())
                                .message();
                if (!(message instanceof BeginTransactionRecord
                        || message instanceof EndTransactionRecord
                        || message instanceof AbortTransactionRecord)) {
                    delta.replay(message);
                }
            } else if (ControlRecordType.parse(record.key()) == ControlRecordType.KRAFT_VOTERS) {
                voters =
                        VoterSet.fromVotersRecord(
                                        ControlRecordUtils.deserializeVotersRecord(record))
                                .voterIds();
            }
        }
    }

    /** Returns the ids in the latest voter set; none for a new observer. */
    public Set<Integer> voters() {
        return voters;
    }

    public MetadataImage image() {
        return delta.apply(MetadataProvenance.EMPTY);
    }
}
