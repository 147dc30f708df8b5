package io.cyxcloud.server.roles;

import io.cyxcloud.ingest.DataPath;
import io.cyxcloud.ingest.keys.SecretCipher;
import io.cyxcloud.ingest.shards.ShardTransport;
import io.cyxcloud.jobs.engine.JobSecrets;
import io.cyxcloud.jobs.inventory.InventoryWriter;
import io.cyxcloud.jobs.migration.ReadThroughSources;
import io.cyxcloud.jobs.s3client.http.OwnGateway;
import io.cyxcloud.machine.log.BrokerDiskGate;
import io.cyxcloud.placement.api.Metadata;
import io.cyxcloud.runtime.config.CyxConfig;
import io.cyxcloud.runtime.context.CloseableStack;
import io.cyxcloud.runtime.context.ProcessContext;
import io.cyxcloud.runtime.pki.RootCredentials;
import io.cyxcloud.s3.acl.core.Ownership;
import io.cyxcloud.s3.auth.core.Credential;
import io.cyxcloud.s3.auth.core.Credentials;
import io.cyxcloud.s3.identity.UserCredentials;
import io.cyxcloud.s3.inventory.core.InventorySchedule.DueReport;
import io.cyxcloud.s3.request.Backend;
import io.cyxcloud.shardstore.client.ShardClient;
import java.io.IOException;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Stores a worker's packs, copies and inventories under the same rules as a gateway's writes. Disks
 * recognize the worker by its certificate, and let its I/O yield to requests. Thread-safe.
 */
final class WorkerStorage implements AutoCloseable {
    private final CyxConfig config;
    private final ProcessContext context;
    private final Credentials credentials;
    private final CloseableStack opened = new CloseableStack();
    private final ShardClient disks;
    private final ReadThroughSources sources;
    private @Nullable DataPath path; // guarded by this

    WorkerStorage(CyxConfig config, ProcessContext context) throws IOException {
        this.config = config;
        this.context = context;
        RootCredentials root = RootCredentials.read(config.gateway().credentials());
        this.credentials =
                new UserCredentials(
                        Credential.root(
                                root.accessKey(), root.secret(), RootCredentials.OWNER_ID, "root"),
                        new SecretCipher(context.keys(config)));
        this.disks = opened.add(context.shardClient(config));
        this.sources =
                opened.add(
                        new ReadThroughSources(
                                context.metadata(config),
                                new JobSecrets(context.keys(config)),
                                () -> OwnGateway.open(config)));
    }

    /** Opens the data path on first use, because its gate polls the brokers from then on. */
    synchronized DataPath path() {
        if (path == null) {
            BrokerDiskGate gate = opened.add(new BrokerDiskGate(config.kafka()));
            path =
                    GatewayRole.dataPath(
                            config,
                            context,
                            ShardTransport.of(disks),
                            context.keys(config),
                            gate,
                            RoleKind.WORKER.command());
        }
        return path;
    }

    /** Writes a report. That is not a request, so the settings of requests have no effect. */
    void writeInventory(Metadata metadata, DueReport report) throws IOException {
        DataPath data = path();
        var backend =
                new Backend(
                        metadata,
                        data.writer(),
                        data.reader(),
                        data.inlineBodies(),
                        data.packedBodies(),
                        config.ingest().inlineSizeMax()::toInt,
                        GatewayRole.regions(config),
                        GatewayRole.classes(config),
                        System::currentTimeMillis,
                        UUID::randomUUID,
                        Ownership.BUCKET_OWNER_ENFORCED,
                        false,
                        credentials,
                        false,
                        config.metadata().lifecycleDay().toMillis(),
                        Set.of(),
                        0,
                        sources);
        new InventoryWriter(backend).write(report);
    }

    @Override
    public void close() {
        opened.close();
    }
}
