package io.cyxcloud.kafka.broker;

import java.util.Optional;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.RaftVoterEndpoint;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.metadata.BrokerRegistration;
import org.apache.kafka.metadata.ControllerRegistration;

/** Kafka's metadata at one offset. Only this module looks into the image. Immutable. */
public record LogMetadata(MetadataImage image) {
    /** The metadata of a replica that has not caught up yet. */
    public static final LogMetadata EMPTY = new LogMetadata(MetadataImage.EMPTY);

    public boolean isEmpty() {
        return image.isEmpty();
    }

    /** Returns the offset in the controller's log. */
    public long offset() {
        return image.offset();
    }

    /** Returns the ids of the registered brokers. */
    public Set<Integer> brokers() {
        return image.cluster().brokers().keySet();
    }

    /** Returns whether a broker is fenced or not registered. */
    public boolean isFenced(int id) {
        BrokerRegistration broker = image.cluster().broker(id);
        return broker == null || broker.fenced();
    }

    /** Starts to add a voter. Does nothing until the controller has registered its address. */
    public Optional<KafkaFuture<Void>> addVoter(Admin admin, int id) {
        BrokerRegistration broker = image.cluster().broker(id);
        ControllerRegistration controller = image.cluster().controllers().get(id);
        if (broker == null || controller == null) {
            return Optional.empty();
        }
        String listener = BrokerServer.CONTROLLER_LISTENER;
        // The broker and the controller share their only directory.
        Uuid directory = broker.directories().getFirst();
        return controller
                .node(listener)
                .map(node -> new RaftVoterEndpoint(listener, node.host(), node.port()))
                .map(endpoint -> admin.addRaftVoter(id, directory, Set.of(endpoint)).all());
    }
}
