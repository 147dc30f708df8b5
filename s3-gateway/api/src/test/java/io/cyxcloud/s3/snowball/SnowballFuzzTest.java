package io.cyxcloud.s3.snowball;

import io.cyxcloud.s3.body.Upload;
import io.cyxcloud.s3.protocol.core.S3Exception;
import io.cyxcloud.testkit.FuzzTarget;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.channels.Channels;
import java.util.Arrays;
import java.util.List;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveOutputStream;
import org.apache.commons.compress.archivers.tar.TarUtils;
import org.junit.jupiter.api.Test;

/** The fuzz target for snowball archives. */
class SnowballFuzzTest {
    /** An input is a tar file, whose checksums are recomputed, or an S2 stream. */
    static FuzzTarget snowball() throws IOException {
        List<byte[]> seeds =
                List.of(
                        tar(TarArchiveOutputStream.LONGFILE_POSIX),
                        tar(TarArchiveOutputStream.LONGFILE_GNU),
                        S2InputStreamTest.STREAM);
        return new FuzzTarget(
                16,
                seeds,
                List.of(S3Exception.class, IOException.class),
                input -> {
                    if (input.length > 0 && input[0] == -1) {
                        // A block is decompressed before its checksum is compared.
                        var _ =
                                new S2InputStream(new ByteArrayInputStream(input), _ -> {})
                                        .skip(1 << 18);
                        return;
                    }
                    for (int at = 0; at + 512 <= input.length; at += 512) {
                        if (input[at + 155] == ' ') { // the end of a header's checksum
                            Arrays.fill(input, at + 148, at + 156, (byte) ' ');
                            long sum =
                                    TarUtils.computeCheckSum(
                                            Arrays.copyOfRange(input, at, at + 512));
                            TarUtils.formatCheckSumOctalBytes(sum, input, at + 148, 8);
                        }
                    }
                    Upload upload =
                            Upload.of(
                                    Channels.newChannel(new ByteArrayInputStream(input))::read,
                                    input.length);
                    try (var archive = new ArchiveReader(upload, true, _ -> {})) {
                        while (archive.next().isPresent()) {
                            var _ = archive.readAll();
                        }
                    }
                });
    }

    private static byte[] tar(int longNames) throws IOException {
        var out = new ByteArrayOutputStream();
        try (var tar = new TarArchiveOutputStream(out)) {
            tar.setLongFileMode(longNames);
            tar.setBigNumberMode(TarArchiveOutputStream.BIGNUMBER_POSIX);
            var entry = new TarArchiveEntry("n".repeat(101));
            entry.setModTime(1_500);
            entry.setSize(1);
            tar.putArchiveEntry(entry);
            tar.write(1);
            tar.closeArchiveEntry();
        }
        return out.toByteArray();
    }

    @Test
    void acceptsItsSeeds() throws Exception {
        snowball().checkSeeds();
    }
}
