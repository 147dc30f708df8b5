package io.cyxcloud.backup.archive;

import io.cyxcloud.events.topic.Topic;
import io.cyxcloud.runtime.access.LogPermissions;
import io.cyxcloud.shardstore.protocol.PeerRole;
import java.util.Arrays;

/** A role may read the archive of exactly the topics that it may read in Kafka. Thread-safe. */
public final class ArchiveReaders {
    private ArchiveReaders() {}

    /** Returns whether the role that a certificate names may read a topic's archive. */
    public static boolean mayRead(String role, Topic<?> topic) {
        return Arrays.stream(PeerRole.values())
                .anyMatch(known ->
                        known.text().equals(role)
                                && LogPermissions.mayRead(known, topic.baseName()));
    }
}
