package io.cyxcloud.cli.roles;

import io.cyxcloud.cli.options.RoleOptions;
import io.cyxcloud.server.roles.RoleKind;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Runs the delivery of S3 event notifications in this process. */
@Command(
        name = "notifications",
        description = "Deliver S3 event notifications to webhooks and Kafka topics.")
public final class NotificationsCommand implements Callable<Integer> {
    @Mixin private RoleOptions role = new RoleOptions();

    @Override
    public Integer call() throws Exception {
        return role.run(RoleKind.NOTIFICATIONS::start);
    }
}
