package io.cyxcloud.backup.checkpoint;

import io.cyxcloud.backup.format.RowCursor;
import io.cyxcloud.backup.format.core.StoreImage;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.zip.CRC32C;

/**
 * Counts an image's rows approximately, although a change does not show whether its key is new
 * (Flajolet, "On adaptive sampling", 1990). The error is about a tenth. Not thread-safe.
 */
final class KeySampler {
    private static final int HASHES_MAX = 256;

    private final Set<Integer> hashes;
    private int zeroBits;

    KeySampler(StoreImage.Sample before) {
        hashes = new HashSet<>(before.hashes());
        zeroBits = before.zeroBits();
    }

    void add(RowCursor.Change change) {
        CRC32C crc = new CRC32C();
        crc.update(change.key());
        int hash = (int) crc.getValue() * 0x9E3779B1; // A CRC alone is linear in the key.
        if (change.value() == null) {
            hashes.remove(hash);
        } else if (Integer.numberOfLeadingZeros(hash) >= zeroBits) {
            hashes.add(hash);
        }
        while (hashes.size() > HASHES_MAX) {
            zeroBits++;
            hashes.removeIf(one -> Integer.numberOfLeadingZeros(one) < zeroBits);
        }
    }

    StoreImage.Sample sample() {
        return new StoreImage.Sample(zeroBits, List.copyOf(hashes));
    }
}
