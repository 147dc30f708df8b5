package io.cyxcloud.server.admin.events;

import io.cyxcloud.server.admin.api.AdminCluster;
import io.cyxcloud.server.admin.api.Route;
import java.util.List;

/** Implements the endpoints for events. */
public final class EventRoutes {
    private EventRoutes() {}

    public static List<Route<?, ?>> of(AdminCluster cluster) {
        return List.of();
    }
}
