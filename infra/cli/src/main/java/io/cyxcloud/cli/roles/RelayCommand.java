package io.cyxcloud.cli.roles;

import io.cyxcloud.cli.options.RoleOptions;
import io.cyxcloud.server.roles.RoleKind;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Runs a relay in this process. */
@Command(name = "relay", description = "Run a relay, for nodes behind NAT.")
public final class RelayCommand implements Callable<Integer> {
    @Mixin private RoleOptions role = new RoleOptions();

    @Override
    public Integer call() throws Exception {
        return role.run(RoleKind.RELAY::start);
    }
}
