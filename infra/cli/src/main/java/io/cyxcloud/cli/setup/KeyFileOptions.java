package io.cyxcloud.cli.setup;

import io.cyxcloud.admin.api.Endpoint;
import io.cyxcloud.admin.api.None;
import io.cyxcloud.admin.keys.KeyAccess;
import io.cyxcloud.admin.keys.KeyApi;
import io.cyxcloud.cli.options.AdminOptions;
import io.cyxcloud.cli.options.ServerOptions;
import io.cyxcloud.ingest.error.IngestException;
import io.cyxcloud.ingest.keys.KeyFile;
import io.cyxcloud.ingest.keys.KeySet;
import io.cyxcloud.ingest.keys.Passphrase;
import io.cyxcloud.runtime.error.OperatorException;
import io.cyxcloud.runtime.pki.SecretsDirectory;
import io.cyxcloud.server.machine.LocalServer;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Options that select the key file and its current passphrase. */
abstract class KeyFileOptions {
    interface Action<T> {
        T apply(@Nullable Passphrase current) throws IOException, InterruptedException;
    }

    @Option(
            names = "--key-file",
            paramLabel = "FILE",
            description = "Master key file (default: the local server's, or data/keys/master.key).")
    @Nullable Path file;

    @Option(
            names = "--current",
            paramLabel = "FILE",
            description = "File that contains the current passphrase, if the key file is locked.")
    @Nullable Path current;

    /** Returns the key file of the cluster on this machine. */
    abstract KeyAccess ofCluster();

    <T> T open(Action<T> step) throws IOException, InterruptedException {
        try (Passphrase passphrase = current == null ? null : Passphrase.read(current)) {
            return step.apply(passphrase);
        } catch (NoSuchFileException e) {
            throw new OperatorException(e.getFile() + " does not exist", e);
        } catch (IngestException e) {
            throw new OperatorException(String.valueOf(e.getMessage()), e);
        }
    }

    KeySet read(@Nullable Passphrase passphrase) throws IOException {
        return KeyFile.read(ServerOptions.readableKeyFile(access().file()), passphrase);
    }

    KeyAccess access() {
        return file == null ? ofCluster() : new KeyAccess(file, Optional.empty());
    }

    /** For commands that never use the admin API. */
    static final class Offline extends KeyFileOptions {
        @Mixin private ServerOptions server = new ServerOptions();

        @Override
        KeyAccess ofCluster() {
            return KeyAccess.of(
                    server.find().map(LocalServer::run),
                    new SecretsDirectory(server.data()).keyFile());
        }
    }

    /**
     * For commands that use the admin API if there is an endpoint or a running server, and
     * otherwise the file.
     */
    static final class Online extends KeyFileOptions {
        @Mixin AdminOptions admin = new AdminOptions();

        @Option(names = "--this-copy-only", description = KeysCommand.THIS_COPY)
        boolean thisCopyOnly;

        @Override
        KeyAccess ofCluster() {
            return KeyAccess.of(
                    admin.cluster().server().map(LocalServer::run),
                    new SecretsDirectory(admin.cluster().data()).keyFile());
        }

        boolean usesApi() {
            if (file == null && current == null) {
                return admin.remote().isPresent()
                        || admin.cluster().hasOverrides()
                        || admin.cluster().server().isPresent();
            }
            if (admin.isEndpointGiven() || admin.cluster().hasOverrides()) {
                throw new OperatorException(
                        "--key-file and --current are for a local file: omit the options that select a cluster");
            }
            return false;
        }

        List<KeyApi.Key> list() throws IOException, InterruptedException {
            return usesApi()
                    ? admin.call(KeyApi.LIST, new None()).keys()
                    : KeyApi.Key.allOf(open(this::read));
        }

        Instant rotate(String name, Duration delay) throws IOException, InterruptedException {
            return usesApi()
                    ? Instant.ofEpochMilli(
                            admin.call(
                                            KeyApi.ROTATE,
                                            new KeyApi.Rotation(
                                                    name, delay.toMillis(), thisCopyOnly))
                                    .fromMs())
                    : open(passphrase -> access().rotate(passphrase, name, delay));
        }

        void change(
                Endpoint<KeyApi.KeyName, None> endpoint, String name, UnaryOperator<KeySet> change)
                throws IOException, InterruptedException {
            if (usesApi()) {
                var _ = admin.call(endpoint, new KeyApi.KeyName(name, thisCopyOnly));
            } else {
                var _ =
                        open(passphrase ->
                                access().change(
                                                false,
                                                path -> KeyFile.change(path, passphrase, change)));
            }
        }
    }
}
