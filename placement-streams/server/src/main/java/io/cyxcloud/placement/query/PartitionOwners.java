package io.cyxcloud.placement.query;

import io.cyxcloud.placement.api.query.MetadataTable;
import io.cyxcloud.placement.api.query.OwnedPartition;
import java.util.List;

/** Supplies this instance's view of which instance serves each partition. */
public interface PartitionOwners {
    List<OwnedPartition> owners(MetadataTable table);
}
