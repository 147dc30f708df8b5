package io.cyxcloud.events.object;

import java.util.List;

/**
 * The table of contents that is stored, encrypted, at the end of a pack.
 *
 * @param labels one label per entry, in the order of the entries
 * @param crc32c CRC32C of the ciphertext of all entries, which verifies them without their keys
 */
public record PackIndex(String storageClass, List<PackLabel> labels, int crc32c) {
    public PackIndex {
        labels = List.copyOf(labels);
    }
}
