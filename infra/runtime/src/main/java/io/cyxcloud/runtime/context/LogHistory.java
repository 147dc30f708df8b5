package io.cyxcloud.runtime.context;

import io.cyxcloud.events.log.KafkaAccess;
import io.cyxcloud.placement.client.routing.RemoteArchive;
import io.cyxcloud.runtime.config.CyxConfig;
import io.cyxcloud.runtime.config.sections.TlsSection;
import io.cyxcloud.runtime.log.BrokerLink;

/**
 * Access to the log including its archive, which the metadata instances serve. They are contacted
 * only when a reader needs truncated records. Thread-safe.
 */
public final class LogHistory implements AutoCloseable {
    private final RemoteArchive archive;
    private final KafkaAccess kafka;

    public LogHistory(CyxConfig config) {
        this(config, BrokerLink.access(config.kafka()));
    }

    LogHistory(CyxConfig config, KafkaAccess brokers) {
        this.archive =
                new RemoteArchive(
                        ProcessContext.instances(config), () -> TlsSection.files(config.tls()));
        this.kafka = brokers.withArchive(archive);
    }

    /** Returns the settings for readers of history, which are valid until this is closed. */
    public KafkaAccess kafka() {
        return kafka;
    }

    @Override
    public void close() {
        archive.close();
    }
}
