package io.cyxcloud.kafka.access;

import io.cyxcloud.shardstore.protocol.PeerIdentity;
import org.apache.kafka.common.security.auth.KafkaPrincipal;

/** The Kafka principal {@code User:cyx://ROLE/NAME}, which keeps its identity in parsed form. */
final class PeerPrincipal extends KafkaPrincipal {
    private final PeerIdentity identity;

    PeerPrincipal(PeerIdentity identity) {
        super(USER_TYPE, identity.toString());
        this.identity = identity;
    }

    PeerIdentity identity() {
        return identity;
    }
}
