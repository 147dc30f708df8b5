package io.cyxcloud.machine.peer;

import io.cyxcloud.events.checksum.MessageDigests;
import io.cyxcloud.machine.peer.core.Connectivity;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.ObjLongConsumer;

/**
 * Authenticates the datagrams that measure packet loss. Each has the sender's number, a sequence
 * number and their HMAC. Its key joins the secrets of both processes, which they exchange over TLS,
 * so a datagram is valid on one link until either end restarts. Thread-safe.
 */
final class ProbeDatagrams {
    private static final int CONTENT_BYTES = Integer.BYTES + Long.BYTES;
    static final int SIZE_BYTES = CONTENT_BYTES + 32;

    private final int self;
    private final String secret = UUID.randomUUID().toString();
    private final Map<Integer, String> secrets = new HashMap<>();
    private final Map<Integer, Long> latestBursts = new HashMap<>();

    ProbeDatagrams(int self) {
        this.self = self;
    }

    String secret() {
        return secret;
    }

    synchronized void trust(int peer, String peerSecret) {
        if (!peerSecret.equals(secrets.put(peer, peerSecret))) {
            latestBursts.remove(peer);
        }
    }

    /** Returns a datagram, once the peer's secret is known. */
    synchronized Optional<byte[]> encode(int peer, long sequence) {
        return Optional.ofNullable(secrets.get(peer))
                .map(its -> sign(secret + its, self, sequence));
    }

    /** Passes on a datagram's sender and sequence number, unless it is forged or outdated. */
    synchronized void decode(byte[] datagram, ObjLongConsumer<Integer> receiver) {
        ByteBuffer content = ByteBuffer.wrap(datagram);
        int sender = content.getInt();
        long sequence = content.getLong();
        long burst = sequence / Connectivity.BURST_SIZE;
        String its = secrets.get(sender);
        // A partial replay of an earlier burst would count as loss.
        if (its != null
                && burst >= latestBursts.getOrDefault(sender, 0L)
                && MessageDigest.isEqual(datagram, sign(its + secret, sender, sequence))) {
            latestBursts.put(sender, burst);
            receiver.accept(sender, sequence);
        }
    }

    private static byte[] sign(String key, int sender, long sequence) {
        ByteBuffer datagram = ByteBuffer.allocate(SIZE_BYTES).putInt(sender).putLong(sequence);
        byte[] content = Arrays.copyOf(datagram.array(), CONTENT_BYTES);
        return datagram.put(
                        MessageDigests.hmacSha256(key.getBytes(StandardCharsets.US_ASCII), content))
                .array();
    }
}
