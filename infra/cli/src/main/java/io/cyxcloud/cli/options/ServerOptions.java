package io.cyxcloud.cli.options;

import io.cyxcloud.machine.peer.PeerAdmin;
import io.cyxcloud.machine.peer.StoredKeys;
import io.cyxcloud.runtime.error.OperatorException;
import io.cyxcloud.server.machine.LocalServer;
import io.cyxcloud.server.machine.ServerEnvironment;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Selects the server on this machine, for commands that do not need the brokers. */
public final class ServerOptions {
    @Option(
            names = "--data",
            paramLabel = "DIR",
            description = "A disk of the server (default: the server that runs on this machine).")
    private @Nullable Path data;

    /** Returns the selected server, by the rules of {@link BrokerOptions#server}. */
    public Optional<LocalServer> find() {
        return BrokerOptions.of(data).server();
    }

    /** Returns the directory that holds the files if there is no server. */
    public Path data() {
        return BrokerOptions.of(data).data();
    }

    /** Calls {@link StoredKeys#newestKeyFile} with this process's cluster secret. */
    public static Path readableKeyFile(List<Path> copies) throws IOException {
        return StoredKeys.newestKeyFile(copies, ServerEnvironment.clusterSecret(System.getenv()));
    }

    /** Returns a key file, or a decrypted copy if its disk has it only in encrypted form. */
    public static Path readableKeyFile(Path file) throws IOException {
        return Files.exists(file) ? file : readableKeyFile(List.of(file));
    }

    /** Returns a client of a server, and throws {@link OperatorException} if there is none. */
    public static PeerAdmin admin(Optional<LocalServer> server) throws IOException {
        if (server.isEmpty()) {
            throw new OperatorException(
                    "found no running 'cyxcloud server'. Run this command on one of the cluster's"
                            + " machines, as the server's user; --data DISK selects the server");
        }
        return PeerAdmin.of(server.get().run());
    }
}
