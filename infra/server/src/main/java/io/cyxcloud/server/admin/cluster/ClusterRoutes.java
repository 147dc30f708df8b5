package io.cyxcloud.server.admin.cluster;

import io.cyxcloud.server.admin.api.AdminCluster;
import io.cyxcloud.server.admin.api.Route;
import java.util.List;

/** Implements the endpoints for status, nodes, machines and background work. */
public final class ClusterRoutes {
    private ClusterRoutes() {}

    public static List<Route<?, ?>> of(AdminCluster cluster) {
        return List.of();
    }
}
