package io.cyxcloud.placement.query;

import io.cyxcloud.events.query.MetadataTable;
import io.cyxcloud.events.query.OwnedPartition;
import java.util.List;

/** Supplies this instance's view of which instance serves each partition. */
public interface PartitionOwners {
    List<OwnedPartition> owners(MetadataTable table);
}
