package io.cyxcloud.server.admin.history;

import io.cyxcloud.server.admin.api.AdminCluster;
import io.cyxcloud.server.admin.api.Route;
import java.util.List;

/** Implements the endpoints for history, restores and erasure. */
public final class HistoryRoutes {
    private HistoryRoutes() {}

    public static List<Route<?, ?>> of(AdminCluster cluster) {
        return List.of();
    }
}
