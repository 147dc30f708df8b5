package io.cyxcloud.perf.transport;

import io.cyxcloud.events.value.TlsFiles;
import io.cyxcloud.runtime.config.ByteSize;
import io.cyxcloud.runtime.pki.CertificateAuthority;
import io.cyxcloud.runtime.process.DirectoryTree;
import io.cyxcloud.shardstore.client.Transport;
import io.cyxcloud.shardstore.protocol.PeerIdentity;
import io.cyxcloud.shardstore.protocol.PeerRole;
import io.cyxcloud.shardstore.server.ServerTransports;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/**
 * Implements {@code cyxcloud bench transport}, which compares the shard protocol with plain Netty
 * over loopback.
 */
@Command(
        name = "transport",
        mixinStandardHelpOptions = true,
        description = "Measure the shard protocol over loopback against plain Netty with TLS.")
@SuppressWarnings("NullAway.Init") // picocli sets the fields
public final class BenchTransportCommand implements Callable<Integer> {
    enum Load {
        PLAIN,
        TCP_PUT,
        TCP_GET,
        QUIC_PUT,
        QUIC_GET
    }

    @Spec CommandSpec spec;

    @Option(
            names = "--size",
            defaultValue = "410KiB",
            paramLabel = "SIZE",
            description = "Payload size of a request. Default: ${DEFAULT-VALUE}.")
    String size;

    @Option(
            names = "--concurrency",
            defaultValue = "8",
            paramLabel = "N",
            description = "Requests in flight. Default: ${DEFAULT-VALUE}.")
    int concurrency;

    @Option(
            names = "--seconds",
            defaultValue = "3",
            paramLabel = "S",
            description = "Duration of each measurement. Default: ${DEFAULT-VALUE}.")
    int seconds;

    @Option(
            names = "--warmup-seconds",
            defaultValue = "3",
            paramLabel = "S",
            description =
                    "Duration of the warm-up before each measurement. Default: ${DEFAULT-VALUE}.")
    int warmupSeconds;

    @Option(
            names = "--datagram",
            defaultValue = "16000",
            paramLabel = "BYTES",
            description = "QUIC datagram size, from 1200 to 16000. Default: ${DEFAULT-VALUE}.")
    int datagramBytes;

    @Option(
            names = "--loads",
            split = ",",
            defaultValue = "PLAIN,TCP_PUT,TCP_GET,QUIC_PUT,QUIC_GET",
            paramLabel = "LOAD",
            description = "Loads to measure: ${COMPLETION-CANDIDATES}. Default: all.")
    List<Load> loads;

    @Override
    public Integer call() throws Exception {
        TransportPlan plan;
        try {
            int sizeBytes = Math.toIntExact(ByteSize.parse(size).bytes());
            plan = new TransportPlan(sizeBytes, concurrency, seconds, warmupSeconds);
        } catch (IllegalArgumentException | ArithmeticException e) {
            throw new ParameterException(spec.commandLine(), String.valueOf(e.getMessage()), e);
        }
        Path directory = Files.createTempDirectory("cyxcloud-bench");
        try {
            CertificateAuthority authority =
                    CertificateAuthority.create(directory, Clock.systemUTC());
            TlsFiles disk = issue(authority, PeerRole.DISK, ShardLoad.DISK.value());
            TlsFiles gateway = issue(authority, PeerRole.GATEWAY, "bench");
            for (Load each : loads) {
                try (TransportLoad load = open(each, plan.sizeBytes(), disk, gateway)) {
                    spec.commandLine().getOut().println(TransportRun.of(load, plan));
                    spec.commandLine().getOut().flush();
                }
            }
            return 0;
        } finally {
            DirectoryTree.delete(directory);
        }
    }

    private TransportLoad open(Load load, int sizeBytes, TlsFiles disk, TlsFiles gateway)
            throws Exception {
        return switch (load) {
            case PLAIN -> new PlainTlsLoad(sizeBytes, disk, gateway);
            case TCP_PUT -> shards(Transport.TCP, true, sizeBytes, disk, gateway);
            case TCP_GET -> shards(Transport.TCP, false, sizeBytes, disk, gateway);
            case QUIC_PUT -> shards(Transport.QUIC, true, sizeBytes, disk, gateway);
            case QUIC_GET -> shards(Transport.QUIC, false, sizeBytes, disk, gateway);
        };
    }

    private TransportLoad shards(
            Transport transport, boolean puts, int sizeBytes, TlsFiles disk, TlsFiles gateway)
            throws Exception {
        ServerTransports listening = new ServerTransports(true, datagramBytes);
        return new ShardLoad(transport, puts, sizeBytes, listening, disk, gateway);
    }

    private static TlsFiles issue(CertificateAuthority authority, PeerRole role, String name)
            throws Exception {
        return authority.issue(new PeerIdentity(role, name), List.of());
    }
}
