package io.cyxcloud.cli.setup;

import io.cyxcloud.cli.options.BrokerOptions;
import io.cyxcloud.cli.options.OutputFiles;
import io.cyxcloud.cli.options.ServerOptions;
import io.cyxcloud.console.schemas.SchemaCatalog;
import io.cyxcloud.events.file.DurableFiles;
import io.cyxcloud.events.topic.TopicPrefix;
import io.cyxcloud.events.value.TlsFiles;
import io.cyxcloud.machine.log.LogReplicas;
import io.cyxcloud.runtime.access.ClusterTls;
import io.cyxcloud.runtime.access.LogPermissions;
import io.cyxcloud.runtime.config.CyxConfig;
import io.cyxcloud.runtime.error.OperatorException;
import io.cyxcloud.runtime.process.DirectoryTree;
import io.cyxcloud.shardstore.protocol.PeerIdentity;
import io.cyxcloud.shardstore.protocol.PeerRole;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Issues read-only credentials for the log, and prints a client configuration that uses them. */
@Command(
        name = "analyst",
        description = "Issue read-only credentials for the log and print a client configuration.",
        footer = {
            "Example:",
            "  cyxcloud pki analyst alice > alice.conf",
            "  kcat -F alice.conf -L"
        })
@SuppressWarnings("NullAway.Init") // picocli sets the fields
final class AnalystCommand implements Callable<Integer> {
    /** The dialect of the client configuration. */
    enum Format {
        KCAT,
        JAVA
    }

    @Spec private CommandSpec spec;

    @Parameters(paramLabel = "NAME", description = "Name of the person or tool.")
    private String name;

    @Option(
            names = "--format",
            paramLabel = "FORMAT",
            defaultValue = "kcat",
            description = "kcat (the default; also for other librdkafka clients) or java.")
    private Format format;

    @Option(
            names = "--dir",
            paramLabel = "DIR",
            description = "CA directory (default: the local server's CA, or pki in --data).")
    private @Nullable Path dir;

    @Option(names = "--to", paramLabel = "DIR", description = PkiCommand.OUTPUT)
    private @Nullable Path output;

    @Mixin private BrokerOptions broker = new BrokerOptions();

    @Override
    public Integer call() throws IOException {
        PeerIdentity analyst = PkiCommand.identityOf(PeerRole.ANALYST, name);
        CyxConfig.Kafka kafka = broker.load("pki").kafka();
        if (!ClusterTls.isUsedBy(kafka.properties())) {
            throw new OperatorException(
                    "kafka.properties sets security.protocol, so the brokers do not use this CA:"
                            + " get credentials from the administrator of that Kafka");
        }
        AuthorityAccess authority =
                dir == null
                        ? AuthorityAccess.of(broker.server(), DirectoryTree.absolute(broker.data()))
                        : AuthorityAccess.in(DirectoryTree.absolute(dir));
        String bootstrap =
                authority.server().isPresent()
                        ? LogReplicas.externalServers(
                                ServerOptions.admin(authority.server()).roster())
                        : kafka.bootstrapServers();
        TlsFiles files = authority.issue(analyst, List.of(), output);
        PrintWriter out = spec.commandLine().getOut();
        out.printf(
                """
                # Read-only access to the event log for %s
                # Schema registry: %s
                bootstrap.servers=%s
                group.id=%s
                isolation.level=read_committed
                security.protocol=SSL
                ssl.endpoint.identification.algorithm=https
                """,
                analyst,
                consoleUrl(authority) + SchemaCatalog.REGISTRY_PATH,
                bootstrap,
                TopicPrefix.add(LogPermissions.ANALYST_GROUP + name));
        out.print(format == Format.KCAT ? librdkafka(files) : java(files));
        out.flush();
        return 0;
    }

    /** Returns a placeholder for the host of a cluster that does not run on this machine. */
    private String consoleUrl(AuthorityAccess authority) {
        return authority
                .server()
                .map(server -> server.info().console())
                .orElseGet(() -> "http://CONSOLE_HOST:" + broker.load("pki").console().port());
    }

    private static String librdkafka(TlsFiles files) {
        return """
        ssl.ca.location=%s
        ssl.certificate.location=%s
        ssl.key.location=%s
        """
                .formatted(files.authority(), files.certificate(), files.key());
    }

    /** Writes the key and the certificate into one file, which Kafka's Java client requires. */
    private String java(TlsFiles files) throws IOException {
        Path keyStore = files.key().resolveSibling("analyst-" + name + ".pem");
        OutputFiles.replace(
                keyStore,
                Files.readString(files.key()) + Files.readString(files.certificate()),
                DurableFiles.OWNER_ONLY);
        return """
        ssl.truststore.type=PEM
        ssl.truststore.location=%s
        ssl.keystore.type=PEM
        ssl.keystore.location=%s
        """
                .formatted(files.authority(), keyStore);
    }
}
