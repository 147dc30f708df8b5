package io.cyxcloud.admin.notification;

import io.cyxcloud.admin.api.AdminCluster;
import io.cyxcloud.admin.api.Endpoint;
import io.cyxcloud.admin.api.None;
import io.cyxcloud.admin.api.Route;
import java.util.List;

/**
 * Lists the targets that a bucket's notifications may name. Their addresses can hold secrets, and
 * are not shown.
 */
public final class NotificationApi {
    public record Target(String name, String arn) {}

    public record Targets(List<Target> targets) {}

    public static final Endpoint<None, Targets> LIST =
            Endpoint.get(
                            "listNotificationTargets",
                            "/notification-targets",
                            "admin:ListNotificationTargets",
                            None.class,
                            Targets.class,
                            "List the names of the notification targets.")
                    .with(Endpoint.Access.OWN);

    private NotificationApi() {}

    public static List<Route<?, ?>> routes(AdminCluster cluster) {
        return List.of(
                Route.of(
                        LIST,
                        (_, _) ->
                                new Targets(
                                        cluster.config().notifications().targets().keySet().stream()
                                                .sorted()
                                                .map(name ->
                                                        new Target(name, "arn:aws:sqs:::" + name))
                                                .toList())));
    }
}
