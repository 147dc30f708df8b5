package io.cyxcloud.perf.kernel;

import io.cyxcloud.events.checksum.Crc;
import io.cyxcloud.events.checksum.MessageDigests;
import io.cyxcloud.ingest.checksum.core.Crc64Nvme;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;

/** Measures the S3 checksums: CRC-64/NVME against slicing tables, CRC combination, and MD5. */
final class ChecksumFamily implements KernelFamily {
    private static final int MESSAGE_BYTES = 1 << 20;

    @Override
    public List<KernelCase> cases() {
        List<KernelCase> cases = new ArrayList<>();
        for (ShardSize size : List.of(ShardSize.SMALL, ShardSize.BLOCK)) {
            int bytes = size.bytes();
            cases.add(
                    new KernelCase(
                            "CRC-64/NVME",
                            size.text(),
                            "cyxcloud",
                            false,
                            bytes,
                            () -> folding(bytes)));
            cases.add(
                    new KernelCase(
                            "CRC-64/NVME",
                            size.text(),
                            "8 tables",
                            true,
                            bytes,
                            () -> slicing(bytes)));
        }
        cases.add(
                new KernelCase(
                        "CRC-64/NVME",
                        "1 MiB",
                        "cyxcloud",
                        false,
                        MESSAGE_BYTES,
                        () -> folding(MESSAGE_BYTES)));
        cases.add(
                new KernelCase(
                        "CRC-64/NVME",
                        "1 MiB",
                        "8 tables",
                        true,
                        MESSAGE_BYTES,
                        () -> slicing(MESSAGE_BYTES)));
        cases.add(
                new KernelCase(
                        "CRC combination",
                        "1 MiB",
                        "cyxcloud",
                        false,
                        MESSAGE_BYTES,
                        ChecksumFamily::combining));
        cases.add(
                new KernelCase(
                        "CRC combination",
                        "1 MiB",
                        "CRC32C of it all",
                        true,
                        MESSAGE_BYTES,
                        ChecksumFamily::summing));
        cases.add(
                new KernelCase(
                        "MD5", "1 MiB", "JDK", false, MESSAGE_BYTES, ChecksumFamily::digesting));
        return cases;
    }

    private static Workload folding(int bytes) {
        ByteBuffer message = ByteBuffer.wrap(KernelInput.array(bytes));
        return () -> {
            Crc64Nvme crc = new Crc64Nvme();
            crc.update(message);
            return crc.value();
        };
    }

    private static Workload slicing(int bytes) {
        byte[] message = KernelInput.array(bytes);
        SlicingCrc64 crc = new SlicingCrc64();
        return () -> crc.of(message);
    }

    private static Workload combining() {
        long[] crc = {1};
        return () -> crc[0] = Crc.CRC64NVME.combine(crc[0], 3, MESSAGE_BYTES);
    }

    private static Workload summing() {
        byte[] message = KernelInput.array(MESSAGE_BYTES);
        return () -> {
            CRC32C crc = new CRC32C();
            crc.update(message);
            return crc.getValue();
        };
    }

    private static Workload digesting() {
        byte[] message = KernelInput.array(MESSAGE_BYTES);
        MessageDigest md5 = MessageDigests.md5();
        return () -> md5.digest(message);
    }
}
