package io.cyxcloud.admin.notification;

import io.cyxcloud.admin.api.AdminCluster;
import io.cyxcloud.admin.api.AdminException;
import io.cyxcloud.admin.api.Caller;
import io.cyxcloud.admin.api.None;
import io.cyxcloud.admin.api.Route;
import io.cyxcloud.events.log.KafkaAccess;
import io.cyxcloud.jobs.notification.AllTargets;
import io.cyxcloud.s3.notification.NotificationSink;
import io.cyxcloud.s3.notification.TargetAddress;
import io.cyxcloud.s3.notification.core.NotificationFormatter;
import java.io.IOException;
import java.util.List;
import java.util.Objects;

/** Implements the endpoints for notification targets. Thread-safe. */
public final class NotificationRoutes {
    private final AdminCluster cluster;
    private final AllTargets targets;

    private NotificationRoutes(AdminCluster cluster) throws IOException, InterruptedException {
        this.cluster = cluster;
        this.targets = cluster.notificationTargets();
    }

    public static List<Route<?, ?>> of(AdminCluster cluster) {
        return List.of(
                Route.of(NotificationApi.LIST, (by, _) -> new NotificationRoutes(cluster).list(by)),
                Route.of(
                        NotificationApi.PUT,
                        (_, target) -> new NotificationRoutes(cluster).put(target)),
                Route.of(
                        NotificationApi.DELETE,
                        (_, target) -> new NotificationRoutes(cluster).delete(target.name())),
                Route.of(
                        NotificationApi.TEST,
                        (_, target) -> new NotificationRoutes(cluster).test(target.name())));
    }

    private NotificationApi.Targets list(Caller caller) {
        boolean mayChange = caller.isAllowed(NotificationApi.SET, "*");
        return new NotificationApi.Targets(
                targets.list().entrySet().stream()
                        .map(one ->
                                new NotificationApi.Target(
                                        one.getKey(),
                                        "arn:aws:sqs:::" + one.getKey(),
                                        mayChange ? one.getValue().destination() : null,
                                        !one.getValue().isStored()))
                        .toList());
    }

    private NotificationApi.TargetChange put(NotificationApi.PutTarget target) {
        requireNotReadOnly(target.name());
        String token = Objects.toString(target.authToken(), "");
        return new NotificationApi.TargetChange(
                targets.stored().put(target.name(), target.address(), token, target.dryRun()));
    }

    private None delete(String name) {
        if (!targets.stored().remove(name)) {
            requireNotReadOnly(name);
            throw notFound(name);
        }
        return None.VALUE;
    }

    private None test(String name) throws IOException, InterruptedException {
        TargetAddress address = targets.find(name).orElseThrow(() -> notFound(name));
        KafkaAccess kafka = cluster.context().kafka();
        try (NotificationSink sink = NotificationSink.open(address, kafka)) {
            sink.deliver("", NotificationFormatter.testMessage(System.currentTimeMillis()));
            return None.VALUE;
        } catch (IOException e) {
            throw AdminException.conflict(
                    "%s did not accept the test event: %s. Check the address and the token"
                            .formatted(
                                    address, Objects.toString(e.getMessage(), "cannot connect")));
        }
    }

    private void requireNotReadOnly(String name) {
        if (targets.configured().containsKey(name) && !targets.stored().contains(name)) {
            throw AdminException.conflict(
                    "the server's settings or environment define the target "
                            + name
                            + "; change it there");
        }
    }

    private static AdminException notFound(String name) {
        return AdminException.notFound(
                "neither the log nor this machine's settings have a notification target " + name);
    }
}
