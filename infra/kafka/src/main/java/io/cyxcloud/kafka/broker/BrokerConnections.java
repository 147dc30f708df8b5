package io.cyxcloud.kafka.broker;

import io.cyxcloud.events.log.KafkaFields;
import java.io.IOException;
import java.nio.channels.SocketChannel;
import java.util.Queue;
import kafka.network.Acceptor;
import kafka.network.Processor;
import kafka.network.SocketServer;
import org.apache.kafka.common.network.KafkaChannel;
import org.apache.kafka.common.network.Selector;
import org.apache.kafka.common.utils.Utils;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import scala.jdk.javaapi.CollectionConverters;

/**
 * Ends a stopping broker's connections. Kafka 4.2.2 leaves that to their network thread, which also
 * reads the segments and therefore hangs with the disk. Each client would then wait for a timeout
 * of its own, one after the other. Thread-safe; does not block.
 */
final class BrokerConnections {
    static final String QUEUE_FIELD = "newConnections";

    private static final Logger LOG = LoggerFactory.getLogger(BrokerConnections.class);

    private BrokerConnections() {}

    /** Ends the connections of the network threads that were asked to stop. Call it repeatedly. */
    static void endStopping(SocketServer server) {
        try {
            for (Acceptor acceptor : server.dataPlaneAcceptors().values()) {
                for (Processor processor : CollectionConverters.asJava(acceptor.processors())) {
                    if (!processor.shouldRun().get()) {
                        closeQueued(processor);
                        end(processor.selector());
                    }
                }
            }
        } catch (RuntimeException e) {
            LOG.debug("a network thread is closing its connections itself", e);
        }
    }

    /** A full queue blocks the acceptor, which then neither serves its port nor frees it. */
    private static void closeQueued(Processor processor) {
        Queue<?> queue = (Queue<?>) KafkaFields.read(Processor.class, QUEUE_FIELD, processor);
        while (queue.poll() instanceof SocketChannel accepted) {
            Utils.closeQuietly(accepted, "a queued connection");
        }
    }

    /** Only shuts the sockets down, because their thread may resume and owns everything else. */
    static void end(Selector selector) {
        for (KafkaChannel channel : selector.channels()) {
            try {
                ((SocketChannel) channel.selectionKey().channel()).shutdownOutput();
            } catch (IOException e) {
                LOG.debug("connection {} has ended already", channel.id(), e);
            }
        }
    }
}
