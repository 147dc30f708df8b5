package io.cyxcloud.events.object;

import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.events.value.StreamManifest;
import io.cyxcloud.events.value.WrappedKey;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** The content of an object or a part, or a reference to it. */
public sealed interface ObjectBody {
    /** Returns the plaintext length. */
    long lengthBytes();

    /**
     * Returns the pack or the first stream, or null if there is none. Stream ids are never reused,
     * so this identifies the location of a version's bytes.
     */
    default @Nullable StreamId firstStream() {
        return switch (this) {
            case Inline _ -> null;
            case Packed packed -> packed.pack();
            case Streamed(var streams) -> streams.isEmpty() ? null : streams.getFirst().stream();
        };
    }

    /**
     * Returns the wrapped data keys: one for each stream, or that of the inline or packed bytes.
     */
    default List<WrappedKey> dataKeys() {
        return switch (this) {
            case Inline inline -> List.of(inline.key);
            case Packed packed -> List.of(packed.key);
            case Streamed(var streams) -> streams.stream().map(StreamManifest::key).toList();
        };
    }

    /** Returns this body with each data key replaced by the one with its nonce prefix, if any. */
    default ObjectBody withRewrapped(List<WrappedKey> keys) {
        Map<Bytes, WrappedKey> byPrefix = new HashMap<>();
        keys.forEach(key -> byPrefix.put(key.noncePrefix(), key));
        UnaryOperator<WrappedKey> replace = key -> byPrefix.getOrDefault(key.noncePrefix(), key);
        return switch (this) {
            case Inline i -> new Inline(replace.apply(i.key), i.ciphertext, i.lengthBytes);
            case Packed p ->
                    new Packed(
                            p.pack,
                            p.index,
                            p.offsetBytes,
                            p.lengthBytes,
                            replace.apply(p.key),
                            p.leaseEndMs,
                            p.shape);
            case Streamed(var streams) ->
                    new Streamed(
                            streams.stream().map(s -> s.withKey(replace.apply(s.key()))).toList());
        };
    }

    /** Returns this body with another lease end, Unix ms, for a commit that reuses its data. */
    default ObjectBody withLease(long endMs) {
        return switch (this) {
            case Inline inline -> inline;
            case Packed p ->
                    new Packed(
                            p.pack, p.index, p.offsetBytes, p.lengthBytes, p.key, endMs, p.shape);
            case Streamed(var streams) ->
                    new Streamed(streams.stream().map(stream -> stream.withLease(endMs)).toList());
        };
    }

    /**
     * The encrypted content of a small object, stored in the log itself.
     *
     * @param ciphertext empty in events and in stored rows; the command has the bytes
     */
    record Inline(WrappedKey key, Bytes ciphertext, long lengthBytes) implements ObjectBody {
        public Inline withCiphertext(byte[] bytes) {
            return new Inline(key, Bytes.copyOf(bytes), lengthBytes);
        }

        public Inline withoutCiphertext() {
            return new Inline(key, Bytes.EMPTY, lengthBytes);
        }
    }

    /**
     * Content stored as one entry of a pack. It is encrypted like an inline body, so its ciphertext
     * can be moved without any key. Each entry is committed, or relocated to, at most once.
     *
     * @param index zero-based number of the entry
     * @param offsetBytes offset of the ciphertext in the pack's chunk
     * @param lengthBytes plaintext length
     * @param key the object's own data key
     * @param leaseEndMs log time after which a commit of the entry is rejected, Unix ms
     */
    record Packed(
            StreamId pack,
            int index,
            int offsetBytes,
            long lengthBytes,
            WrappedKey key,
            long leaseEndMs,
            PackShape shape)
            implements ObjectBody {
        public Packed {
            if (index < 0
                    || index >= shape.entryCount()
                    || offsetBytes < 0
                    || lengthBytes < 0
                    || lengthBytes > (long) shape.lengthBytes() - offsetBytes) {
                throw new IllegalArgumentException(
                        "entry %d of %d bytes at offset %d is outside %s"
                                .formatted(index, lengthBytes, offsetBytes, shape));
            }
        }
    }

    /**
     * Content stored as streams on disks: one stream for a simple PUT, or one per part for a
     * multipart upload. A copy has slices of the streams of its source, and a copied part can have
     * several.
     */
    record Streamed(List<StreamManifest> streams) implements ObjectBody {
        public Streamed {
            streams = List.copyOf(streams);
            if (!streams.isEmpty() && streams.getFirst().continuesPart()) {
                throw new IllegalArgumentException("the first stream must begin a part");
            }
        }

        @Override
        public long lengthBytes() {
            return streams.stream().mapToLong(StreamManifest::contentBytes).sum();
        }

        /** Returns the length of each part, in order. */
        public List<Long> partLengths() {
            List<Long> lengths = new ArrayList<>(streams.size());
            for (StreamManifest stream : streams) {
                long before = stream.continuesPart() ? lengths.removeLast() : 0;
                lengths.add(before + stream.contentBytes());
            }
            return lengths;
        }

        /**
         * Returns whether the content is a sequence of whole streams, which a copy may have cut
         * into adjacent slices. Each of them then starts with a manifest at offset 0.
         */
        public boolean hasOnlyWholeStreams() {
            StreamId unfinished = null;
            long offset = 0;
            for (StreamManifest stream : streams) {
                if (stream.contentOffsetBytes() != offset
                        || (unfinished != null && !unfinished.equals(stream.stream()))
                        || (stream.contentBytes() == 0 && stream.lengthBytes() > 0)) {
                    return false;
                }
                offset += stream.contentBytes();
                unfinished = offset < stream.lengthBytes() ? stream.stream() : null;
                offset = unfinished == null ? 0 : offset;
            }
            return unfinished == null;
        }

        /** Returns whether some of the bytes were written for another object. */
        public boolean isCopy() {
            return streams.stream().anyMatch(stream -> stream.slice() != null);
        }
    }
}
