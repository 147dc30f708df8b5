package io.cyxcloud.server.admin.identity;

import io.cyxcloud.server.admin.api.AdminCluster;
import io.cyxcloud.server.admin.api.Route;
import java.util.List;

/** Implements the endpoints for users, access keys, groups and policies. */
public final class IdentityRoutes {
    private IdentityRoutes() {}

    public static List<Route<?, ?>> of(AdminCluster cluster) {
        return List.of();
    }
}
