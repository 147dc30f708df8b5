package io.cyxcloud.admin.identity;

import io.cyxcloud.admin.api.AdminCluster;
import io.cyxcloud.events.identity.EncryptedSecret;
import io.cyxcloud.events.identity.Entity;
import io.cyxcloud.events.identity.EntityKind;
import io.cyxcloud.events.identity.EntityRow;
import io.cyxcloud.events.identity.IdentityCommand;
import io.cyxcloud.events.identity.IdentityReply;
import io.cyxcloud.events.identity.UserRow;
import io.cyxcloud.events.log.EventLog;
import io.cyxcloud.ingest.keys.SecretCipher;
import io.cyxcloud.placement.client.IdentityClient;
import io.cyxcloud.runtime.config.CyxConfig;
import io.cyxcloud.runtime.config.sections.KeySection;
import io.cyxcloud.runtime.config.sections.TlsSection;
import io.cyxcloud.runtime.context.CloseableStack;
import io.cyxcloud.runtime.context.ProcessContext;
import io.cyxcloud.runtime.log.BrokerLink;
import io.cyxcloud.s3.identity.AccessKeyPair;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The operator's client for managing users. It appends commands to the log and reads their outcomes
 * from the metadata service. Secrets are encrypted under the master key before they leave the
 * process. Blocking and thread-safe.
 */
public final class UserRegistry implements AutoCloseable {
    private static final Duration DEADLINE = Duration.ofSeconds(10);

    private final CyxConfig config;
    private final CloseableStack opened = new CloseableStack();
    private final IdentityClient identities;

    private UserRegistry(CyxConfig config) {
        this.config = config;
        EventLog log =
                opened.add(
                        new EventLog(
                                BrokerLink.access(config.kafka()),
                                "cyxcloud-user",
                                EventLog.Limits.LOW_LATENCY));
        this.identities =
                opened.add(
                        IdentityClient.connect(
                                ProcessContext.instances(config),
                                TlsSection.files(config.tls()),
                                log,
                                DEADLINE));
    }

    /** Returns the registry of a cluster view, which also closes it. */
    public static UserRegistry of(AdminCluster cluster) throws IOException, InterruptedException {
        return cluster.shared(UserRegistry.class, () -> connect(cluster.config()));
    }

    /** Connects with the configured certificate. */
    public static UserRegistry connect(CyxConfig config) {
        return new UserRegistry(config);
    }

    /**
     * Executes a command and returns its outcome.
     *
     * @throws io.cyxcloud.placement.api.MetadataUnavailableException if the outcome is unknown
     */
    public IdentityReply execute(IdentityCommand command) {
        return identities.execute(command);
    }

    /** Returns all users, sorted by name. */
    public List<UserRow> users() {
        return identities.users();
    }

    public Optional<UserRow> findUser(String name) {
        return users().stream().filter(user -> user.name().equals(name)).findFirst();
    }

    /** Returns the IAM entities of one kind, sorted by name. They do not include access keys. */
    public List<EntityRow> entities(EntityKind kind) {
        return identities.entities(kind);
    }

    /** Returns one IAM entity, or empty if it has no row, as for a user without policies. */
    public Optional<EntityRow> entity(Entity entity) {
        return identities.entity(entity);
    }

    /**
     * Encrypts a secret under the gateways' master key.
     *
     * @throws io.cyxcloud.runtime.error.OperatorException if the key file is missing or cannot be
     *     opened
     */
    public EncryptedSecret encryptSecret(AccessKeyPair pair) throws IOException {
        return new SecretCipher(KeySection.openExisting(config.ingest()))
                .encrypt(pair.accessKey(), pair.secret());
    }

    @Override
    public void close() {
        opened.close();
    }
}
