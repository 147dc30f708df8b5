package io.cyxcloud.server.roles;

import io.cyxcloud.backup.format.LogIdentity;
import io.cyxcloud.backup.restore.LogWriter;
import io.cyxcloud.events.integrity.BindingEvent.LogCreated;
import io.cyxcloud.events.log.EventTail;
import io.cyxcloud.events.log.KafkaAccess;
import io.cyxcloud.events.log.LogUnavailableException;
import io.cyxcloud.events.thread.BackgroundThread;
import io.cyxcloud.events.topic.RecordKeys;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.runtime.config.CyxConfig;
import io.cyxcloud.runtime.context.ProcessContext;
import io.cyxcloud.runtime.error.OperatorException;
import io.cyxcloud.runtime.log.BrokerLink;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.KafkaException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps separate roles from using an empty log in place of a lost one. Nothing on empty brokers and
 * empty disks tells a new cluster from a replaced one, so an operator must declare a new log, once.
 * Each directory then records its log, and its role stops if the brokers have another. A server
 * needs no guard, because its disks' labels name their log. Thread-safe.
 */
public final class LogGuard implements AutoCloseable {
    /** What to do about a lost log, as a sentence without its full stop. */
    public static final String ADVICE =
            "If the brokers lost their data, stop all roles, empty the brokers, and run 'cyxcloud recover' with the disks' directories";

    private static final Logger LOG = LoggerFactory.getLogger(LogGuard.class);

    /** Far shorter than the grace period after which a shard that the log lacks is deleted. */
    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(2);

    private final KafkaAccess kafka;
    private final List<Path> directories;
    private final Admin admin;
    private final BackgroundThread thread = new BackgroundThread("log-guard");
    private volatile String logId = "";
    private volatile boolean wasDeclared; // when the directories were bound

    private LogGuard(KafkaAccess kafka, List<Path> directories) {
        this.kafka = kafka;
        this.directories = directories;
        this.admin = Admin.create(kafka.with(Map.of("client.id", "cyxcloud-log-guard")));
    }

    /**
     * Declares that the log on the brokers begins a new cluster. Blocking.
     *
     * @return false if the log already belongs to a cluster
     * @throws LogUnavailableException if the log cannot be read or written
     */
    public static boolean declareNewCluster(KafkaAccess kafka) throws InterruptedException {
        if (read(kafka).isDeclared()) {
            return false;
        }
        var isUsed = new AtomicBoolean(); // Servers use their log without declaring it.
        EventTail.readAll(kafka, Topics.CLUSTER_MAP, (_, _, _) -> isUsed.set(true));
        var created = List.of(new LogCreated(System.currentTimeMillis()));
        LogWriter.appendEvents(kafka, Topics.LOG_BINDINGS, created, _ -> RecordKeys.ofText("new"));
        return !isUsed.get();
    }

    /**
     * Binds a role's directories to the log. Until the result is closed, the role fails if the
     * brokers get another log that is not a restored one. Blocking.
     *
     * @throws OperatorException if the directories belong to another log
     */
    static LogGuard admit(ProcessContext context, List<Path> directories)
            throws IOException, InterruptedException {
        LogGuard guard = new LogGuard(context.kafka(), directories);
        try {
            guard.bind(LogIdentity.topicId(guard.admin));
        } catch (IOException | InterruptedException | RuntimeException e) {
            guard.close();
            throw e;
        }
        guard.thread.start(() -> guard.watch(context));
        return guard;
    }

    /** Admits a metadata instance as {@link #admit} does, and waits until the log is declared. */
    static LogGuard admitMetadata(CyxConfig config, ProcessContext context)
            throws IOException, InterruptedException {
        LogGuard guard = admit(context, List.of(config.machine().metadataDir()));
        if (guard.wasDeclared) {
            return guard;
        }
        try (BrokerLink broker = new BrokerLink(config.kafka(), context.startup())) {
            context.startup().await(guard::undeclared);
            broker.awaitTopics(); // A recovery declares its log shortly before it ends.
            return guard;
        } catch (InterruptedException | RuntimeException e) {
            guard.close();
            throw e;
        }
    }

    @Override
    public void close() {
        thread.stop(Duration.ZERO);
        admin.close(Duration.ZERO);
    }

    private Optional<String> undeclared() throws InterruptedException {
        Thread.sleep(CHECK_INTERVAL);
        if (read(kafka).isDeclared()) {
            return Optional.empty();
        }
        return Optional.of(
                "the log is empty. %s. If this is a new cluster, run 'cyxcloud topics create --new-cluster'"
                        .formatted(ADVICE));
    }

    private void watch(ProcessContext context) throws InterruptedException {
        try {
            while (thread.pause(CHECK_INTERVAL)) {
                Optional<String> other = currentId().filter(id -> !id.equals(logId));
                if (other.isPresent()) {
                    bind(other.get());
                }
            }
        } catch (IOException | RuntimeException e) {
            if (!thread.isStopping()) {
                context.roleFailed(String.valueOf(e.getMessage()));
            }
        }
    }

    /** Returns empty while the brokers are unavailable or have no topics. */
    private Optional<String> currentId() throws InterruptedException {
        try {
            return Optional.of(LogIdentity.topicId(admin));
        } catch (LogUnavailableException | KafkaException e) {
            LOG.debug("the log's id cannot be read", e);
            return Optional.empty();
        }
    }

    private void bind(String id) throws IOException {
        LogBindings bindings = read(kafka);
        bindings.bind(id, directories);
        wasDeclared = bindings.isDeclared();
        logId = id;
    }

    private static LogBindings read(KafkaAccess kafka) {
        LogBindings bindings = new LogBindings();
        EventTail.readAll(kafka, Topics.LOG_BINDINGS, (_, _, event) -> bindings.apply(event));
        return bindings;
    }
}
