package io.cyxcloud.backup.format.core;

import io.cyxcloud.events.log.KeyRange;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * A data file of a checkpoint.
 *
 * @param name the name below the log's directory; that of the first piece, if it has several
 * @param blake3 the BLAKE3 of the content, in hex
 * @param entryCount the number of rows or records
 * @param shared whether later checkpoints may use it too. It is then stored with parity, so that
 *     one damaged file takes none of them
 * @param keys the first and the last key of each table in a file of rows
 */
public record BackupFile(
        String name,
        String blake3,
        long sizeBytes,
        long entryCount,
        boolean shared,
        List<KeyRange> keys) {
    /** The suffix of the name of a shared file that is stored as four pieces and their parity. */
    public static final String FIRST_PIECE = "piece0";

    public BackupFile {
        Objects.requireNonNull(name, "name");
        if (sizeBytes < 0 || sizeBytes > Integer.MAX_VALUE) {
            throw new IllegalArgumentException("a file of " + sizeBytes + " bytes");
        }
        keys = List.copyOf(keys);
    }

    /** Returns the name of each piece, and then of the parity. One piece's parity is its copy. */
    public List<String> names() {
        if (name.endsWith(FIRST_PIECE)) {
            return Stream.of(FIRST_PIECE, "piece1", "piece2", "piece3", "parity")
                    .map(suffix -> name.replace(FIRST_PIECE, suffix))
                    .toList();
        }
        return shared ? List.of(name, name.replace(".avro", "-copy.avro")) : List.of(name);
    }

    /** Returns the number of pieces, without the parity. */
    public int pieceCount() {
        return shared ? names().size() - 1 : 1;
    }

    /** Returns what is stored under each of the {@link #names}. Zeros pad the last piece. */
    public List<byte[]> split(byte[] content) {
        List<byte[]> pieces = new ArrayList<>();
        for (int index = 0; index < pieceCount(); index++) {
            pieces.add(
                    Arrays.copyOfRange(content, index * pieceBytes(), (index + 1) * pieceBytes()));
        }
        if (shared) {
            pieces.add(xor(pieces));
        }
        return pieces;
    }

    /** Returns the unverified content, given the pieces. */
    public byte[] join(List<byte[]> pieces) {
        if (pieceCount() == 1) {
            return pieces.getFirst();
        }
        ByteBuffer content = ByteBuffer.allocate(atMostTheirSize(sizeBytes, pieces));
        pieces.forEach(piece -> content.put(piece, 0, Math.min(piece.length, content.remaining())));
        return content.array();
    }

    /** Like {@link #join}, but derives one piece from the others and the parity. */
    public byte[] joinWithout(int index, List<byte[]> piecesAndParity) {
        List<byte[]> pieces = new ArrayList<>(piecesAndParity);
        pieces.remove(index);
        pieces.add(index, xor(pieces));
        return join(pieces);
    }

    private byte[] xor(List<byte[]> pieces) {
        byte[] sum = new byte[atMostTheirSize(pieceBytes(), pieces)];
        for (byte[] piece : pieces) {
            for (int at = 0; at < Math.min(sum.length, piece.length); at++) {
                sum[at] ^= piece[at];
            }
        }
        return sum;
    }

    /** A manifest's size alone must not decide how much is allocated. */
    private static int atMostTheirSize(long bytes, List<byte[]> pieces) {
        return (int) Math.min(bytes, pieces.stream().mapToLong(piece -> piece.length).sum());
    }

    private int pieceBytes() {
        return Math.toIntExact(Math.ceilDiv(sizeBytes, pieceCount()));
    }
}
