package io.cyxcloud.server.roles;

import io.cyxcloud.admin.AdminService;
import io.cyxcloud.admin.api.AdminCluster;
import io.cyxcloud.admin.cluster.StatusPoller;
import io.cyxcloud.admin.minio.LocalConsole;
import io.cyxcloud.admin.status.ClusterMeters;
import io.cyxcloud.admin.status.ClusterStatusReader;
import io.cyxcloud.console.http.Authenticator;
import io.cyxcloud.console.http.ConsoleExtension;
import io.cyxcloud.console.http.ConsoleServer;
import io.cyxcloud.console.http.GatewayAccess;
import io.cyxcloud.console.http.OidcRoutes;
import io.cyxcloud.console.http.S3Proxy;
import io.cyxcloud.console.schemas.http.RegistryRoutes;
import io.cyxcloud.ingest.keys.SecretCipher;
import io.cyxcloud.runtime.config.CyxConfig;
import io.cyxcloud.runtime.config.sections.ConsoleSection;
import io.cyxcloud.runtime.context.CloseableStack;
import io.cyxcloud.runtime.context.ProcessContext;
import io.cyxcloud.runtime.pki.RootCredentials;
import io.cyxcloud.s3.config.GatewayConfig;
import io.cyxcloud.s3.identity.SessionTokens;
import io.cyxcloud.s3.identity.UserCredentials;
import io.cyxcloud.s3.proxy.ReportedClients;
import java.io.IOException;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Starts the web console and the admin API. */
final class ConsoleRole {
    private ConsoleRole() {}

    static void check(CyxConfig config) {
        var _ = GatewayRole.tls(config.gateway());
        var _ = GatewayRole.regions(config);
        var _ = GatewayRole.proxies(config.gateway());
        var _ = ConsoleSection.gateway(config);
        var _ = ConsoleSection.publicEndpoint(config, null);
        if (!config.console().oidcIssuer().isEmpty()) {
            OidcRoutes.check(config.console(), config.gateway().console());
        }
    }

    static AutoCloseable start(CyxConfig config, ProcessContext context)
            throws IOException, InterruptedException {
        RootCredentials root = RootCredentials.read(config.gateway().credentials());
        CloseableStack parts = new CloseableStack();
        try {
            AdminCluster cluster = parts.add(AdminCluster.serving(config, context));
            ClusterMeters meters = new ClusterMeters(parts.add(context.meters()));
            var _ =
                    cluster.shared(
                            StatusPoller.class,
                            () ->
                                    new StatusPoller(
                                            ClusterStatusReader.of(context, config, List::of),
                                            meters));
            parts.add(LocalConsole.of(context)).publish(cluster);
            SecretCipher secrets = new SecretCipher(context.keys(config));
            UserCredentials credentials = cluster.shared(UserCredentials.class, cluster::users);
            GatewayConfig.Tls tls = GatewayRole.tls(config.gateway());

            List<ConsoleExtension> extensions = new ArrayList<>();
            extensions.add(
                    new S3Proxy(
                            new GatewayAccess(
                                    ConsoleSection.gateway(config),
                                    tls == null ? null : tls.certificate(),
                                    config.gateway().region(),
                                    new ReportedClients(root.secret()))));
            extensions.add(new RegistryRoutes());
            if (!config.console().oidcIssuer().isEmpty()) {
                extensions.add(
                        parts.add(
                                new OidcRoutes(
                                        config.console(),
                                        config.gateway().console(),
                                        new SessionTokens(secrets))));
            }
            parts.add(
                    ConsoleServer.start(
                            config.console().host(),
                            config.console().port(),
                            tls,
                            new Authenticator(
                                    credentials,
                                    GatewayRole.regions(config),
                                    GatewayRole.proxies(config.gateway()),
                                    InstantSource.system()),
                            AdminService.of(cluster),
                            extensions));
            parts.add(context.healthChecks().register(RoleKind.CONSOLE.command(), Optional::empty));
            return parts;
        } catch (IOException | InterruptedException | RuntimeException e) {
            parts.close();
            throw e;
        }
    }
}
