package io.cyxcloud.admin.api;

import io.cyxcloud.backup.checkpoint.FoldCommits;
import io.cyxcloud.backup.checkpoint.IdentityEnd;
import io.cyxcloud.ingest.keys.SecretCipher;
import io.cyxcloud.jobs.engine.JobSecrets;
import io.cyxcloud.jobs.engine.JobSignal;
import io.cyxcloud.jobs.engine.JobStore;
import io.cyxcloud.jobs.notification.AllTargets;
import io.cyxcloud.jobs.notification.ConfiguredTargets;
import io.cyxcloud.jobs.notification.ManagedTargets;
import io.cyxcloud.machine.disk.RunDirectory;
import io.cyxcloud.placement.api.Metadata;
import io.cyxcloud.placement.runtime.AggregateKind;
import io.cyxcloud.runtime.config.CyxConfig;
import io.cyxcloud.runtime.context.CloseableStack;
import io.cyxcloud.runtime.context.ProcessContext;
import io.cyxcloud.runtime.pki.RootCredentials;
import io.cyxcloud.s3.auth.core.Credential;
import io.cyxcloud.s3.identity.IdentityFollower;
import io.cyxcloud.s3.identity.UserCredentials;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The cluster as the admin routes see it. Connections are opened on first use, because a command
 * runs the API in its own process and needs few of them. Thread-safe.
 */
public final class AdminCluster implements AutoCloseable {
    /** Opens a resource. */
    public interface Opener<T> {
        T open() throws IOException, InterruptedException;
    }

    private final CyxConfig config;
    private final Opener<ProcessContext> context;
    private final boolean serving;
    private final Map<Class<?>, Slot> slots = new ConcurrentHashMap<>();
    private final CloseableStack opened = new CloseableStack();

    /** Has its own lock, so that a slow connection does not delay the others. */
    private static final class Slot {
        private @Nullable Object value;
    }

    private AdminCluster(CyxConfig config, @Nullable ProcessContext running, boolean serving) {
        this.config = config;
        this.serving = serving;
        this.context =
                running != null
                        ? () -> running
                        : () ->
                                shared(
                                        ProcessContext.class,
                                        () -> ProcessContext.connect(config, false, _ -> {}));
    }

    /** Returns the view of a console or a worker, which shares its process's connections. */
    public static AdminCluster serving(CyxConfig config, ProcessContext context) {
        return new AdminCluster(config, context, true);
    }

    /** Returns the view of a command with an operator's certificate. It connects to nothing yet. */
    public static AdminCluster local(CyxConfig config) {
        return new AdminCluster(config, null, false);
    }

    /** Returns an operator's view that shares its process's connections. */
    public static AdminCluster local(CyxConfig config, ProcessContext context) {
        return new AdminCluster(config, context, false);
    }

    public CyxConfig config() {
        return config;
    }

    /** Returns whether this is a long-running console rather than a command. */
    public boolean isServing() {
        return serving;
    }

    /**
     * Returns the connections to the log and to metadata. A command waits briefly for the brokers.
     */
    public ProcessContext context() throws IOException, InterruptedException {
        return context.open();
    }

    public Metadata metadata() throws IOException, InterruptedException {
        return context().metadata(config);
    }

    /**
     * Returns the cluster's access keys. The roles of a process share them, and read them from the
     * first call on.
     */
    public UserCredentials users() throws IOException, InterruptedException {
        ProcessContext process = context();
        RootCredentials root = RootCredentials.read(config.gateway().credentials());
        var users =
                new UserCredentials(
                        Credential.root(
                                root.accessKey(), root.secret(), RootCredentials.OWNER_ID, "root"),
                        new SecretCipher(process.keys(config)));
        IdentityEnd end = IdentityEnd.of(process);
        return process.shared(
                        IdentityFollower.class,
                        () ->
                                new IdentityFollower(
                                        process.kafka(),
                                        users,
                                        () ->
                                                FoldCommits.awaitEvents(
                                                        process.kafka(), AggregateKind.IDENTITY),
                                        end))
                .credentials();
    }

    /** Returns the signal between the console and the worker of this process. */
    public JobSignal jobSignal() throws IOException, InterruptedException {
        return context().shared(JobSignal.class, JobSignal::new);
    }

    public JobSecrets jobSecrets() throws IOException, InterruptedException {
        return new JobSecrets(context().keys(config));
    }

    /** Returns the notification targets as this process sees them. Blocking. */
    public AllTargets notificationTargets() throws IOException, InterruptedException {
        return new AllTargets(
                new ManagedTargets(new JobStore(metadata()), jobSecrets()),
                ConfiguredTargets.of(config));
    }

    /**
     * Returns the {@code cyxcloud server} on this machine that the configuration belongs to, if
     * any.
     */
    public Optional<RunDirectory> server() {
        return RunDirectory.containing(config.gateway().credentials());
    }

    /**
     * Returns the only instance of a type, and opens it on first use. It is closed with this
     * object.
     */
    public <T> T shared(Class<T> type, Opener<T> opener) throws IOException, InterruptedException {
        Slot slot = slots.computeIfAbsent(type, _ -> new Slot());
        synchronized (slot) {
            if (slot.value == null) {
                slot.value = opener.open();
                if (slot.value instanceof AutoCloseable resource) {
                    var _ = opened.add(resource);
                }
            }
            return type.cast(slot.value);
        }
    }

    @Override
    public void close() {
        opened.close();
    }
}
