package io.cyxcloud.cli.roles;

import io.cyxcloud.cli.options.RoleOptions;
import io.cyxcloud.server.roles.RoleKind;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Runs the repair service in this process. */
@Command(name = "repair", description = "Run the repair service for lost and corrupt shards.")
public final class RepairCommand implements Callable<Integer> {
    @Mixin private RoleOptions role = new RoleOptions();

    @Override
    public Integer call() throws Exception {
        return role.run(RoleKind.REPAIR::start);
    }
}
