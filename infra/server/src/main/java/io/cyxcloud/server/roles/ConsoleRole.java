package io.cyxcloud.server.roles;

import io.cyxcloud.ingest.keys.SecretCipher;
import io.cyxcloud.s3.auth.core.Credential;
import io.cyxcloud.s3.config.GatewayConfig;
import io.cyxcloud.s3.identity.IdentityFollower;
import io.cyxcloud.s3.identity.SessionTokens;
import io.cyxcloud.s3.identity.UserCredentials;
import io.cyxcloud.s3.proxy.ReportedClients;
import io.cyxcloud.s3.proxy.TrustedProxies;
import io.cyxcloud.server.admin.AdminService;
import io.cyxcloud.server.admin.api.AdminCluster;
import io.cyxcloud.server.admin.cluster.StatusPoller;
import io.cyxcloud.server.config.CyxConfig;
import io.cyxcloud.server.config.sections.ConsoleSection;
import io.cyxcloud.server.console.http.Authenticator;
import io.cyxcloud.server.console.http.ConsoleExtension;
import io.cyxcloud.server.console.http.ConsoleServer;
import io.cyxcloud.server.console.http.GatewayAccess;
import io.cyxcloud.server.console.http.OidcRoutes;
import io.cyxcloud.server.console.http.S3Proxy;
import io.cyxcloud.server.context.CloseableStack;
import io.cyxcloud.server.context.ProcessContext;
import io.cyxcloud.server.metrics.ClusterMeters;
import io.cyxcloud.server.metrics.MigrationMeters;
import io.cyxcloud.server.metrics.ProtectionMeters;
import io.cyxcloud.server.migration.MigrationStore;
import io.cyxcloud.server.migration.MigrationWorker;
import io.cyxcloud.server.pki.RootCredentials;
import io.cyxcloud.server.replication.ReplicationWorker;
import io.cyxcloud.server.s3client.http.RawS3Client;
import io.cyxcloud.server.schemas.http.RegistryRoutes;
import io.cyxcloud.server.snapshot.SnapshotWorker;
import io.cyxcloud.server.status.ClusterStatusReader;
import java.io.IOException;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** Starts the web console and the admin API. */
final class ConsoleRole {
    private ConsoleRole() {}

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
            SecretCipher secrets = new SecretCipher(context.keys(config));
            UserCredentials credentials =
                    cluster.shared(
                            UserCredentials.class,
                            () ->
                                    new UserCredentials(
                                            Credential.root(
                                                    root.accessKey(),
                                                    root.secret(),
                                                    RootCredentials.OWNER_ID,
                                                    "root"),
                                            secrets));
            parts.add(new IdentityFollower(context.kafka(), credentials));
            GatewayConfig.Tls tls = GatewayRole.tls(config.gateway());
            var _ = ConsoleSection.publicEndpoint(config, null); // rejects an invalid setting now
            MigrationStore migrations = new MigrationStore(cluster.metadata(), secrets);
            MigrationMeters copied = new MigrationMeters(parts.add(context.meters()));
            Supplier<RawS3Client> gateway =
                    () -> GatewayRole.rootClient(config, root, ConsoleSection.gateway(config));
            ProtectionMeters protection =
                    new ProtectionMeters(
                            parts.add(context.meters()),
                            cluster.shared(
                                    SnapshotWorker.class,
                                    () -> new SnapshotWorker(cluster.metadata())));
            var _ =
                    cluster.shared(
                            ReplicationWorker.class,
                            () ->
                                    new ReplicationWorker(
                                            cluster.metadata(),
                                            context.kafka(),
                                            secrets,
                                            gateway,
                                            protection));
            var _ =
                    cluster.shared(
                            MigrationWorker.class,
                            () -> new MigrationWorker(migrations, gateway, copied::add));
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
                        parts.add(new OidcRoutes(config.console(), new SessionTokens(secrets))));
            }
            parts.add(
                    ConsoleServer.start(
                            config.console().host(),
                            config.console().port(),
                            tls,
                            new Authenticator(
                                    credentials,
                                    GatewayRole.regions(config),
                                    TrustedProxies.parse(
                                            config.gateway().trustedProxies(),
                                            config.gateway().proxyHeaders()),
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
