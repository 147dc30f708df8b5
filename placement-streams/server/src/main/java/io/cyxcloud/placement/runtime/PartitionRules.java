package io.cyxcloud.placement.runtime;

import io.cyxcloud.events.codec.RecordMarker;
import io.cyxcloud.events.codec.RulesException;
import io.cyxcloud.events.codec.RulesHeader;
import io.cyxcloud.events.value.RulesRange;
import io.cyxcloud.placement.store.Rows;
import io.cyxcloud.placement.store.StoreKeys;
import java.nio.ByteBuffer;
import java.util.List;
import org.apache.kafka.streams.processor.api.Record;

/**
 * The rules version of each input of a partition: the highest {@link RulesHeader} so far. Each
 * input has its own, because the log does not order them. Confined to the task's thread.
 */
final class PartitionRules {
    private final Rows rows;
    private final List<String> inputs;
    private final RulesRange supported;
    private final int[] versions;

    /** Throws {@link RulesException} if the store is too new. */
    PartitionRules(Rows rows, List<String> inputs, RulesRange supported) {
        this.rows = rows;
        this.inputs = inputs;
        this.supported = supported;
        this.versions = new int[inputs.size()];
        for (int source = 0; source < versions.length; source++) {
            byte[] row = rows.findBytes(StoreKeys.rules(source));
            versions[source] = row == null ? RulesRange.FIRST : ByteBuffer.wrap(row).getInt();
            if (versions[source] > supported.newest()) {
                throw unsupported("the state of " + inputs.get(source), versions[source]);
            }
        }
    }

    /** Returns the version for the next record, or throws {@link RulesException}. */
    int of(int source, Record<byte[], byte[]> record) {
        String topic = inputs.get(source);
        byte[] value = record.value();
        int version = Math.max(versions[source], RulesHeader.find(record.headers(), topic, value));
        // All versions skip padding and foreign records.
        if (version > supported.newest()
                || (version < supported.oldest()
                        && value != null
                        && value.length > 0
                        && RecordMarker.isPresent(record.headers(), topic, value))) {
            throw unsupported("a record of " + topic, version);
        }
        return version;
    }

    void store(int source, int version) {
        if (version != versions[source]) {
            versions[source] = version;
            rows.putBytes(
                    StoreKeys.rules(source),
                    ByteBuffer.allocate(Integer.BYTES).putInt(version).array());
        }
    }

    private RulesException unsupported(String subject, int version) {
        return new RulesException(supported.refusal(subject, RulesRange.of(version)).orElseThrow());
    }
}
