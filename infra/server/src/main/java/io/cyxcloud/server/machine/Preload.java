package io.cyxcloud.server.machine;

import io.cyxcloud.events.codec.SchemaBundle;
import io.cyxcloud.placement.store.RocksStore;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Initializes what the roles need first, on a core that is idle while the log starts. It affects
 * only speed. Classes whose initializers refer to each other must not be listed, because two
 * threads can deadlock on them.
 */
final class Preload {
    private static final Logger LOG = LoggerFactory.getLogger(Preload.class);

    private Preload() {}

    static void start() {
        Thread.ofPlatform().daemon().name("preload").start(Preload::run);
    }

    private static void run() {
        try {
            var _ = SchemaBundle.events();
            // This unpacks RocksDB's native library.
            var _ = Class.forName(RocksStore.class.getName());
        } catch (ClassNotFoundException e) {
            LOG.debug("cannot preload", e);
        }
    }
}
