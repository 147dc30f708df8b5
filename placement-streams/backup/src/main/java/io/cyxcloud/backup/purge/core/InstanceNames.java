package io.cyxcloud.backup.purge.core;

import io.cyxcloud.events.value.DiskEndpoint;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The names under which metadata instances take part in purges. Pure. */
public final class InstanceNames {
    private static final Pattern OF_SERVER =
            Pattern.compile(
                    "placement-(m\\d+)\\.\\w+"
                            + Pattern.quote(DiskEndpoint.MACHINE_DOMAIN)
                            + "-\\d+");

    private InstanceNames() {}

    /** Returns a unique name. Instances on different machines may use the same port. */
    public static String of(String host, int port) {
        return "placement-" + host.replaceAll("[^A-Za-z0-9.-]", "_") + "-" + port;
    }

    /** Returns the name for operators, which for a server's instance is its machine's. */
    public static String shown(String name) {
        Matcher server = OF_SERVER.matcher(name);
        return server.matches() ? server.group(1) : name;
    }
}
