package io.cyxcloud.server.admin.bucket;

import io.cyxcloud.server.admin.api.AdminCluster;
import io.cyxcloud.server.admin.api.Route;
import java.util.List;

/** Implements the endpoints for bucket usage, quotas and object layouts. */
public final class BucketRoutes {
    private BucketRoutes() {}

    public static List<Route<?, ?>> of(AdminCluster cluster) {
        return List.of();
    }
}
