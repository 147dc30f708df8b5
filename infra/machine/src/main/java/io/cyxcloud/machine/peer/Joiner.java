package io.cyxcloud.machine.peer;

import io.cyxcloud.events.value.RulesRange;
import io.cyxcloud.machine.core.PortBlock;
import io.cyxcloud.machine.core.Roster;
import io.cyxcloud.machine.disk.ClusterSecret;
import io.cyxcloud.machine.disk.DiskSet;
import io.cyxcloud.machine.disk.RunDirectory;
import io.cyxcloud.machine.peer.PeerCall.Gossip;
import io.cyxcloud.machine.peer.PeerCall.JoinRequest;
import io.cyxcloud.machine.peer.PeerClient.Target;
import io.cyxcloud.machine.peer.core.SharedState.Applicant;
import io.cyxcloud.runtime.config.MachineConfig;
import io.cyxcloud.runtime.error.OperatorException;
import io.cyxcloud.runtime.process.FileOwners;
import io.cyxcloud.runtime.process.ServerLog;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Joins a cluster with a token. Blocking and thread-safe. */
public final class Joiner {
    private static final Logger LOG = LoggerFactory.getLogger(Joiner.class);
    private static final Duration WAIT_MAX = Duration.ofMinutes(10);
    private static final Duration RETRY_PAUSE = Duration.ofMillis(500);
    private static final int TOKEN_FILE_BYTES_MAX = 4_096;

    /**
     * The result of a join.
     *
     * @param roster includes this machine, without disks
     */
    public record Joined(Roster roster, SharedFiles files) {}

    /** Throws {@link IOException} while there is no token yet. */
    private interface TokenSource {
        JoinToken get() throws IOException;
    }

    private Joiner() {}

    /**
     * Asks the cluster for a machine number and the shared files. Waits up to ten minutes for the
     * token's file and for the cluster. Writes nothing to the disks.
     *
     * @param argument a token, {@code @FILE}, or {@code peers} to use the join secret
     * @param machineId durable, so that the cluster recognizes a join that is repeated
     * @throws OperatorException if the token is rejected or the wait ends
     */
    public static Joined join(
            String argument,
            UUID machineId,
            PortBlock ports,
            int s3Port,
            MachineConfig config,
            RunDirectory run,
            DiskSet disks,
            ClusterSecret secret)
            throws IOException {
        TokenSource tokens =
                argument.equals("peers")
                        ? fromPeers(config, machineId, ports)
                        : () -> read(argument);
        String address = config.address();
        Function<InetSocketAddress, Applicant> applicant =
                sponsor ->
                        new Applicant(
                                machineId,
                                address.isEmpty()
                                        ? OwnAddress.reaching(sponsor.getAddress())
                                        : OwnAddress.detect(address),
                                ports,
                                s3Port);
        Function<UUID, StoredKeys> stored = id -> new StoredKeys(secret, id);
        Gossip cluster = awaitAdmission(tokens, applicant, stored);
        return new Joined(
                cluster.roster(),
                SharedFiles.received(
                        run, disks, stored.apply(cluster.roster().cluster()), cluster.committed()));
    }

    /**
     * Checks {@code --join} on a machine that is already in a cluster. Never waits, and ignores a
     * token that is missing, damaged, used or expired.
     *
     * @throws OperatorException if the token is for another cluster
     */
    public static void requireSameCluster(String argument, UUID cluster) {
        JoinToken token;
        try {
            token = read(argument);
        } catch (IOException | OperatorException e) {
            return;
        }
        if (!token.cluster().equals(cluster)) {
            throw new OperatorException(
                    "the join token is for cluster %s, but the directories belong to cluster %s and were left untouched. Omit --join, or use empty directories"
                            .formatted(token.cluster(), cluster));
        }
    }

    private static TokenSource fromPeers(MachineConfig config, UUID machineId, PortBlock ports) {
        List<URI> seeds = config.peers().stream().map(PeerLinks::parse).toList();
        JoinSecret secret =
                JoinSecret.read(config.joinSecretFile())
                        .filter(_ -> !seeds.isEmpty())
                        .orElseThrow(() ->
                                new OperatorException(
                                        "--join peers needs --peer and machine.joinSecretFile"));
        return () ->
                secret.tokenFor(
                        machineId,
                        seeds.stream()
                                .flatMap(seed -> PeerLinks.resolve(seed, ports.peer()))
                                .toList());
    }

    private static Gossip awaitAdmission(
            TokenSource tokens,
            Function<InetSocketAddress, Applicant> applicant,
            Function<UUID, StoredKeys> stored)
            throws IOException {
        long endNs = System.nanoTime() + WAIT_MAX.toNanos();
        String reported = "";
        while (true) {
            try {
                JoinToken token = tokens.get();
                return apply(token, stored.apply(token.cluster()).peerSecret(), applicant);
            } catch (IOException e) {
                String reason = String.valueOf(e.getMessage());
                if (System.nanoTime() - endNs >= 0) {
                    throw new OperatorException("cannot join the cluster: " + reason, e);
                }
                if (!reason.equals(reported)) {
                    LOG.info(ServerLog.PROGRESS, "waiting to join the cluster: {}", reason);
                    reported = reason;
                }
            }
            try {
                Thread.sleep(RETRY_PAUSE);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new InterruptedIOException("interrupted while waiting to join the cluster");
            }
        }
    }

    /** Tries every address, because a machine that was down may not know the token yet. */
    private static Gossip apply(
            JoinToken token, PeerSecret secret, Function<InetSocketAddress, Applicant> applicant)
            throws IOException {
        PeerClient client = new PeerClient(PeerSockets.pinned(token.fingerprint(), secret));
        List<String> failures = new ArrayList<>();
        List<OperatorException> rejections = new ArrayList<>();
        int foreignCount = 0;
        for (InetSocketAddress address : token.addresses()) {
            Target target = new Target(address, _ -> true);
            JoinRequest request =
                    new JoinRequest(token.secret(), applicant.apply(address), RulesRange.SUPPORTED);

            try {
                return client.call(target, PeerCall.JOIN, request, PeerClient.CLUSTER_WORK);
            } catch (OperatorException e) {
                rejections.add(e);
            } catch (PeerSecret.MismatchException e) {
                rejections.add(new OperatorException(e.getMessage() + ". The token stays valid"));
            } catch (IOException e) {
                foreignCount += e.getCause() instanceof PeerSockets.ForeignClusterException ? 1 : 0;
                failures.add(target + ": " + e.getMessage());
            }
        }
        if (!rejections.isEmpty()) {
            throw rejections.getFirst();
        }
        if (foreignCount == token.addresses().size()) {
            throw new OperatorException(
                    "the join token's addresses lead to another cluster, so its secret was not sent;"
                            + " create another with 'cyxcloud join-token'");
        }
        throw new IOException(String.join("; ", failures));
    }

    /** Throws {@link IOException} while the file is missing or empty. */
    private static JoinToken read(String argument) throws IOException {
        if (!argument.startsWith("@")) {
            return JoinToken.parse(argument.strip());
        }
        Path file = Path.of(argument.substring(1));
        String text;
        try {
            FileOwners.requireExistingTrusted(file);
            try (InputStream in = Files.newInputStream(file)) {
                text =
                        new String(in.readNBytes(TOKEN_FILE_BYTES_MAX), StandardCharsets.UTF_8)
                                .strip();
            }
        } catch (NoSuchFileException e) {
            throw new IOException(file + " does not exist", e);
        } catch (IOException e) {
            throw new OperatorException("the join token cannot be read: " + e, e);
        }
        if (text.isEmpty()) {
            throw new IOException(file + " is empty");
        }
        return JoinToken.parse(text);
    }
}
