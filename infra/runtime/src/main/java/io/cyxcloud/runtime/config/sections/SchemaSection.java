package io.cyxcloud.runtime.config.sections;

import io.cyxcloud.events.codec.RegistryUnavailableException;
import io.cyxcloud.events.codec.SchemaBundle;
import io.cyxcloud.events.codec.SchemaRegistry;
import io.cyxcloud.events.codec.SchemaSource;
import io.cyxcloud.events.log.KafkaAccess;
import io.cyxcloud.events.log.LoggedSchemas;
import io.cyxcloud.events.net.HttpUrl;
import io.cyxcloud.runtime.config.CyxConfig;
import io.cyxcloud.runtime.error.OperatorException;
import io.cyxcloud.runtime.log.BrokerLink;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Configures where a process looks up unknown Avro schemas: the event log and, optionally, a schema
 * registry.
 */
public final class SchemaSection {
    private static final Logger LOG = LoggerFactory.getLogger(SchemaSection.class);

    private static final Duration PUBLISH_WAIT_MAX = Duration.ofSeconds(10);

    private SchemaSection() {}

    /** Installs the schema sources for this process. */
    public static void installSources(CyxConfig config) {
        installSources(config, BrokerLink.access(config.kafka()));
    }

    private static void installSources(CyxConfig config, KafkaAccess kafka) {
        List<SchemaSource> sources = new ArrayList<>();
        sources.add(new LoggedSchemas(kafka));
        registry(config.schema()).ifPresent(sources::add);
        SchemaBundle.events().setFallbackSources(sources);
    }

    /**
     * Starts appending this version's schemas to the log, so that startup does not wait for it.
     * Only a process with an operator's permissions can do so. After a failure, the next start
     * retries.
     *
     * @return waits for the end when it is closed
     */
    public static AutoCloseable startPublishingToLog(CyxConfig.Kafka config) {
        LoggedSchemas logged = new LoggedSchemas(BrokerLink.access(config));
        Thread thread =
                Thread.ofPlatform()
                        .name("schema-publisher")
                        .daemon()
                        .start(() -> {
                            try {
                                LOG.info(
                                        "published {} new schemas to the log",
                                        logged.publish(SchemaBundle.events()));
                            } catch (RuntimeException e) {
                                LOG.warn(
                                        "could not publish this version's schemas to the log; 'cyxcloud topics create' retries: {}",
                                        e.getMessage());
                            }
                        });
        return () -> thread.join(PUBLISH_WAIT_MAX);
    }

    private static Optional<SchemaRegistry> registry(CyxConfig.Schema config) {
        return registryUrl(config).map(SchemaRegistry::new);
    }

    /** Returns the registry's URL, if any. Throws {@link OperatorException} if it is invalid. */
    public static Optional<URI> registryUrl(CyxConfig.Schema config) {
        String url = config.registry().url();
        if (url.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(
                HttpUrl.parse(url)
                        .orElseThrow(() ->
                                new OperatorException(
                                        "schema.registry.url: expected http://HOST:PORT")));
    }

    /**
     * Installs the schema sources and publishes this version's schemas to the registry. An
     * unavailable registry does not block startup; the next start retries.
     */
    public static void installAndPublish(CyxConfig config, KafkaAccess kafka) {
        installSources(config, kafka);
        registry(config.schema())
                .ifPresent(registry -> {
                    try {
                        int count = registry.publish(SchemaBundle.events());
                        LOG.info("published {} new schemas to the schema registry", count);
                    } catch (RegistryUnavailableException e) {
                        LOG.warn(
                                "could not publish this version's schemas to the schema registry",
                                e);
                    }
                });
    }
}
