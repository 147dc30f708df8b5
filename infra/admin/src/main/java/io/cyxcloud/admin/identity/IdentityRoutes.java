package io.cyxcloud.admin.identity;

import io.cyxcloud.admin.api.AdminCluster;
import io.cyxcloud.admin.api.Route;
import java.util.List;
import java.util.stream.Stream;

/** Implements the endpoints for users, access keys, groups and policies. */
public final class IdentityRoutes {
    private IdentityRoutes() {}

    public static List<Route<?, ?>> of(AdminCluster cluster) {
        Identities identities = new Identities(cluster);
        return Stream.of(
                        new UserRoutes(identities).routes(),
                        new AccessKeyRoutes(identities).routes(),
                        new PolicyRoutes(identities).routes())
                .flatMap(List::stream)
                .toList();
    }
}
