package io.cyxcloud.infra.roles;

import io.cyxcloud.infra.config.CyxConfig;
import io.cyxcloud.infra.console.ClusterApi;
import io.cyxcloud.infra.console.EventStreams;
import io.cyxcloud.infra.console.PastEvents;
import io.cyxcloud.infra.console.Pulse;
import io.cyxcloud.infra.console.core.Sight;
import io.cyxcloud.infra.console.http.ConsoleServer;
import io.cyxcloud.infra.metrics.ClusterMeters;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;

/** Starts the web console. */
final class ConsoleRole {
    private ConsoleRole() {}

    static AutoCloseable start(CyxConfig config, ProcessContext context)
            throws InterruptedException {
        Map<Sight, RootCredentials> keyPairs = keyPairs(config);
        Closeables parts = new Closeables();
        try {
            Pulse pulse =
                    parts.add(new Pulse(config, new ClusterMeters(parts.add(context.meters()))));
            UserRegistry users = parts.add(UserRegistry.connect(config));
            EventStreams events = parts.add(new EventStreams(context.kafka()));
            parts.add(
                    ConsoleServer.start(
                            config.console().host(),
                            config.console().port(),
                            keyPairs,
                            new ClusterApi(
                                    pulse,
                                    events,
                                    new PastEvents(context.kafka()),
                                    context.metadata(config),
                                    () -> {
                                        synchronized (users) { // The registry is not thread-safe.
                                            return users.users();
                                        }
                                    })));
            parts.add(context.vitals().watch(RoleKind.CONSOLE.command(), Optional::empty));
            return parts;
        } catch (InterruptedException | RuntimeException e) {
            parts.close();
            throw e;
        }
    }

    private static Map<Sight, RootCredentials> keyPairs(CyxConfig config) {
        Map<Sight, RootCredentials> keyPairs = new EnumMap<>(Sight.class);
        keyPairs.put(Sight.EVERYTHING, RootCredentials.read(config.gateway().credentials()));
        String ofHealth = config.console().healthCredentials();
        if (!ofHealth.isEmpty()) {
            keyPairs.put(Sight.HEALTH, RootCredentials.read(Path.of(ofHealth)));
        }
        return keyPairs;
    }
}
