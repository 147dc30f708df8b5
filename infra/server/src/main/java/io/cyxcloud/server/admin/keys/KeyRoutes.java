package io.cyxcloud.server.admin.keys;

import io.cyxcloud.server.admin.api.AdminCluster;
import io.cyxcloud.server.admin.api.Route;
import java.util.List;

/** Implements the endpoints for encryption keys. */
public final class KeyRoutes {
    private KeyRoutes() {}

    public static List<Route<?, ?>> of(AdminCluster cluster) {
        return List.of();
    }
}
