package io.cyxcloud.placement.replay;

import io.cyxcloud.placement.api.query.MetadataTable;
import io.cyxcloud.placement.api.query.PartitionDigest;
import io.cyxcloud.placement.runtime.FoldLimits;
import io.cyxcloud.placement.store.Rows;
import io.cyxcloud.placement.store.StandaloneRocksStore;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.clients.consumer.ConsumerRecord;

/** The replayed partitions of one table, each with its own store. Not thread-safe. */
final class ReplayedTable implements AutoCloseable {
    private final Map<Integer, ReplayedPartition> partitions = new TreeMap<>();
    private final List<StandaloneRocksStore> stores = new ArrayList<>();
    private final MetadataTable table;
    private final FoldLimits limits;

    ReplayedTable(MetadataTable table, FoldLimits limits) {
        this.table = table;
        this.limits = limits;
    }

    /** Adds a partition, and takes ownership of its store. */
    void add(int number, StandaloneRocksStore store) {
        stores.add(store);
        partitions.put(number, new ReplayedPartition(table, number, store, limits));
    }

    void visit(Replay.Visitor visitor) {
        stores.forEach(store -> visitor.visit(table, new Rows(store)));
    }

    void fold(ConsumerRecord<byte[], byte[]> record) {
        ReplayedPartition partition = partitions.get(record.partition());
        if (partition != null) {
            partition.fold(record);
        }
    }

    List<PartitionDigest> digests() throws InterruptedException {
        List<PartitionDigest> digests = new ArrayList<>();
        for (ReplayedPartition partition : partitions.values()) {
            digests.add(partition.digest());
        }
        return digests;
    }

    @Override
    public void close() {
        partitions.values().forEach(ReplayedPartition::close);
        stores.forEach(StandaloneRocksStore::close);
    }
}
