package io.cyxcloud.server.machine;

import io.cyxcloud.admin.setup.Setup;
import io.cyxcloud.machine.peer.PeerLinks;
import io.cyxcloud.runtime.config.ConfigLoader;
import io.cyxcloud.runtime.config.CyxConfig;
import io.cyxcloud.runtime.error.OperatorException;
import io.cyxcloud.server.roles.RoleKind;
import java.util.EnumSet;
import java.util.Set;

/** Checks a server's settings, before it opens a disk and for {@code config --check}. */
public final class ServerSettings {
    private ServerSettings() {}

    /**
     * Loads and checks the settings, but not the files, hosts and ports that they name.
     *
     * @throws OperatorException if the server or one of its roles would refuse them
     */
    public static CyxConfig check(ConfigLoader settings) {
        CyxConfig config = settings.load();
        if (config.gateway().port() == 0) {
            throw new OperatorException("--port or gateway.port: expected 1 to 65535");
        }
        if (settings.isSet("console.port") && config.console().port() == config.gateway().port()) {
            throw new OperatorException("the console and S3 need different ports");
        }
        var _ = MachineFiles.listenHost(config);
        config.machine().peers().forEach(PeerLinks::parse);
        var _ = Setup.EMPTY.withBuckets(config.machine().buckets());

        Set<RoleKind> kinds =
                EnumSet.of(RoleKind.METADATA, RoleKind.DISK, RoleKind.REPAIR, RoleKind.GATEWAY);
        kinds.addAll(MachinePlan.optionalRoles(config));
        // A self-signed certificate has no files yet.
        CyxConfig ofRoles =
                SelfSignedTls.isEnabled(config)
                        ? settings.copy().set("gateway.tlsCertificate", "", "server").load()
                        : config;
        RoleKind.check(kinds, ofRoles);
        return config;
    }
}
