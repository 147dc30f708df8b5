package io.cyxcloud.cli.roles;

import io.cyxcloud.cli.options.RoleOptions;
import io.cyxcloud.server.roles.RoleKind;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Runs the web console in this process. */
@Command(name = "console", description = "Run the web console.")
public final class ConsoleCommand implements Callable<Integer> {
    @Mixin private RoleOptions role = new RoleOptions();

    @Override
    public Integer call() throws Exception {
        return role.run(RoleKind.CONSOLE::start);
    }
}
