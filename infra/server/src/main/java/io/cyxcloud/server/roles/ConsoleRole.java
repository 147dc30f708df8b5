package io.cyxcloud.server.roles;

import io.cyxcloud.server.config.CyxConfig;
import io.cyxcloud.server.console.ClusterApi;
import io.cyxcloud.server.console.EventBroadcaster;
import io.cyxcloud.server.console.LogHistoryReader;
import io.cyxcloud.server.console.StatusPoller;
import io.cyxcloud.server.console.core.ConsoleAccessLevel;
import io.cyxcloud.server.console.http.ConsoleServer;
import io.cyxcloud.server.context.CloseableStack;
import io.cyxcloud.server.context.ProcessContext;
import io.cyxcloud.server.metrics.ClusterMeters;
import io.cyxcloud.server.pki.RootCredentials;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;

/** Starts the web console. */
final class ConsoleRole {
    private ConsoleRole() {}

    static AutoCloseable start(CyxConfig config, ProcessContext context)
            throws InterruptedException {
        Map<ConsoleAccessLevel, RootCredentials> keyPairs = keyPairs(config);
        CloseableStack parts = new CloseableStack();
        try {
            StatusPoller poller =
                    parts.add(
                            new StatusPoller(
                                    config,
                                    context.kafka(),
                                    new ClusterMeters(parts.add(context.meters()))));
            UserRegistry users = parts.add(UserRegistry.connect(config));
            EventBroadcaster events = parts.add(new EventBroadcaster(context.kafka()));
            parts.add(
                    ConsoleServer.start(
                            config.console().host(),
                            config.console().port(),
                            keyPairs,
                            new ClusterApi(
                                    poller,
                                    events,
                                    new LogHistoryReader(context.history()),
                                    context.metadata(config),
                                    () -> {
                                        synchronized (users) { // The registry is not thread-safe.
                                            return users.users();
                                        }
                                    })));
            parts.add(context.healthChecks().register(RoleKind.CONSOLE.command(), Optional::empty));
            return parts;
        } catch (InterruptedException | RuntimeException e) {
            parts.close();
            throw e;
        }
    }

    private static Map<ConsoleAccessLevel, RootCredentials> keyPairs(CyxConfig config) {
        Map<ConsoleAccessLevel, RootCredentials> keyPairs = new EnumMap<>(ConsoleAccessLevel.class);
        keyPairs.put(
                ConsoleAccessLevel.EVERYTHING,
                RootCredentials.read(config.gateway().credentials()));
        String healthCredentials = config.console().healthCredentials();
        if (!healthCredentials.isEmpty()) {
            keyPairs.put(
                    ConsoleAccessLevel.HEALTH, RootCredentials.read(Path.of(healthCredentials)));
        }
        return keyPairs;
    }
}
