package io.cyxcloud.admin.keys;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cyxcloud.admin.api.AdminCluster;
import io.cyxcloud.admin.api.Caller;
import io.cyxcloud.admin.api.Endpoint;
import io.cyxcloud.admin.api.None;
import io.cyxcloud.admin.api.Route;
import io.cyxcloud.ingest.keys.FileKeyProvider;
import io.cyxcloud.ingest.keys.KeyFile;
import io.cyxcloud.runtime.config.ConfigLoader;
import io.cyxcloud.runtime.config.CyxConfig;
import io.cyxcloud.runtime.error.OperatorException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class KeyRoutesTest {
    @Test
    void changesALockedKeyFile(@TempDir Path directory) throws Exception {
        Path file = directory.resolve("master.key");
        Path passphrase = directory.resolve("passphrase");
        KeyFile.writeSecret(passphrase, "a passphrase of some length");
        var _ = FileKeyProvider.open(file, passphrase);
        CyxConfig config =
                new ConfigLoader()
                        .set("ingest.keyFile", file.toString(), "test")
                        .set("ingest.keyPassphrase", passphrase.toString(), "test")
                        .load();
        try (AdminCluster cluster = AdminCluster.local(config)) {
            var _ = call(cluster, KeyApi.CREATE, new KeyApi.KeyName("tenant", false));
            KeyApi.Rotated rotated =
                    call(cluster, KeyApi.ROTATE, new KeyApi.Rotation("tenant", 0, false));
            var _ = call(cluster, KeyApi.DISABLE, new KeyApi.KeyName("tenant", false));
            assertThat(call(cluster, KeyApi.LIST, new None()).keys())
                    .contains(new KeyApi.Key("tenant", 2, rotated.fromMs(), false));
            assertThatThrownBy(() ->
                            call(cluster, KeyApi.DISABLE, new KeyApi.KeyName("master", false)))
                    .isInstanceOf(OperatorException.class)
                    .hasMessageContaining("cannot be disabled");
        }
    }

    private static <Q extends Record, R> R call(
            AdminCluster cluster, Endpoint<Q, R> endpoint, Q request) throws Exception {
        Route<?, ?> found =
                KeyRoutes.of(cluster).stream()
                        .filter(route -> route.endpoint().equals(endpoint))
                        .findFirst()
                        .orElseThrow();
        @SuppressWarnings("unchecked") // The endpoints are equal, including their types.
        Route<Q, R> route = (Route<Q, R>) found;
        return route.handler().handle(Caller.operator(), request);
    }
}
