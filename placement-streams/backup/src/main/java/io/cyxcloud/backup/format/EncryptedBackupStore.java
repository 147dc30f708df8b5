package io.cyxcloud.backup.format;

import io.cyxcloud.events.codec.AvroCodec;
import io.cyxcloud.events.codec.UnknownSchemaException;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.WrappedKey;
import io.cyxcloud.ingest.crypto.EncryptedSegment;
import io.cyxcloud.ingest.crypto.KeyProvider;
import io.cyxcloud.ingest.error.IngestException;
import io.cyxcloud.runtime.error.OperatorException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Encrypts each file of another store with a data key of its own, which the master key wraps. Names
 * stay readable, and are authenticated. Blocking and thread-safe.
 *
 * <pre>
 * | CRC32C of the rest: 4 | key length: 4 | WrappedKey | ciphertext | tag: 16 |
 * </pre>
 *
 * <p>The checksum tells damage, which a recovery works around, from a wrong key file, which must
 * stop it. A file whose master key was destroyed counts as damaged.
 *
 * @param onlyKekId the only key version that may be used for reading; null for all
 */
public record EncryptedBackupStore(BackupStore stored, KeyProvider keys, @Nullable String onlyKekId)
        implements BackupStore {
    private static final AvroCodec<WrappedKey> KEYS = AvroCodec.forEvents(WrappedKey.class);
    private static final int HEADER_BYTES = 2 * Integer.BYTES;

    public EncryptedBackupStore(BackupStore stored, KeyProvider keys) {
        this(stored, keys, null);
    }

    @Override
    public BackupStore withCurrentKeyOnly() throws IOException {
        return new EncryptedBackupStore(stored, keys, encrypt("", new byte[0]).key().kekId());
    }

    @Override
    public Optional<byte[]> find(String name) throws IOException {
        Optional<byte[]> file = stored.find(name);
        try {
            return file.map(content -> decrypt(name, content));
        } catch (UnknownSchemaException e) {
            throw new UnsupportedFormatException(
                    this
                            + " is from a newer version of CyxCloud. Run that version, or a later one");
        } catch (IngestException e) {
            throw new IOException(
                    "cannot decrypt %s: %s. Use the key file of its cluster"
                            .formatted(this, e.getMessage()),
                    e);
        }
    }

    @Override
    public boolean create(String name, byte[] content) throws IOException {
        EncryptedSegment encrypted = encrypt(name, content);
        byte[] key = KEYS.encode(encrypted.key());
        ByteBuffer file =
                ByteBuffer.allocate(HEADER_BYTES + key.length + encrypted.ciphertext().size());
        file.putInt(0).putInt(key.length).put(key).put(encrypted.ciphertext().toBuffer());
        return stored.create(name, file.putInt(0, checksum(file.array())).array());
    }

    @Override
    public List<String> list(String prefix) throws IOException {
        return stored.list(prefix);
    }

    @Override
    public void delete(String name) throws IOException {
        stored.delete(name);
    }

    @Override
    public String toString() {
        return stored.toString();
    }

    private EncryptedSegment encrypt(String name, byte[] content) throws IOException {
        try {
            return EncryptedSegment.encrypt(keys, associatedData(name), content);
        } catch (IngestException e) {
            throw new IOException("cannot encrypt " + this + ": " + e.getMessage(), e);
        }
    }

    private byte[] decrypt(String name, byte[] file) {
        ByteBuffer header = ByteBuffer.wrap(file);
        if (file.length < HEADER_BYTES || header.getInt() != checksum(file)) {
            throw unreadable(name, "is damaged, or in an earlier format");
        }
        int keyEnd = HEADER_BYTES + Math.clamp(header.getInt(), 0, file.length - HEADER_BYTES);
        WrappedKey key = KEYS.decodeExactly(Arrays.copyOfRange(file, HEADER_BYTES, keyEnd));
        if (keys.isDestroyed(key.kekId())) {
            throw unreadable(name, "needs a key version that was destroyed");
        }
        if (onlyKekId != null && !onlyKekId.equals(key.kekId())) {
            throw unreadable(name, "needs a retired key version");
        }
        Bytes ciphertext = Bytes.copyOf(header.position(keyEnd));
        byte[] content = new EncryptedSegment(key, ciphertext).decrypt(keys, associatedData(name));
        if (content == null) {
            throw unreadable(name, "was changed or renamed");
        }
        return content;
    }

    private OperatorException unreadable(String name, String reason) {
        return new OperatorException("%s in %s %s".formatted(name, this, reason));
    }

    private static byte[] associatedData(String name) {
        return ("cyx-export/" + name).getBytes(StandardCharsets.UTF_8);
    }

    private static int checksum(byte[] file) {
        CRC32C crc = new CRC32C();
        crc.update(file, Integer.BYTES, file.length - Integer.BYTES);
        return (int) crc.getValue();
    }
}
