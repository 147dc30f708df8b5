package io.cyxcloud.ingest.warmup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.cyxcloud.events.value.ReedSolomonFamily;
import io.cyxcloud.ingest.erasure.core.Coder;
import io.cyxcloud.ingest.erasure.core.ErasureCode;
import io.cyxcloud.shardstore.hash.Jit;
import io.cyxcloud.shardstore.hash.MultiBlake3;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Recognizes uncompiled vector code in a new JVM by the vectors that it allocates. */
@Timeout(120)
class KernelWarmupTest {
    private static final int SHARD_BYTES = 64 << 10;

    @Test
    void onlyTheWarmupRunsColdVectorKernels() throws Exception {
        Process jvm =
                new ProcessBuilder(
                                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                                "--add-modules=jdk.incubator.vector",
                                "--enable-native-access=ALL-UNNAMED",
                                "-cp",
                                System.getProperty("java.class.path"),
                                KernelWarmupTest.class.getName())
                        .redirectErrorStream(true)
                        .start();
        String output = new String(jvm.getInputStream().readAllBytes(), UTF_8);
        assertThat(jvm.waitFor()).as(output).isZero();
    }

    public static void main(String[] arguments) {
        ErasureCode code =
                ErasureCode.of(new ReedSolomonFamily(2, 2), Coder.narrow().orElseThrow());
        Arena arena = Arena.ofAuto();
        MemorySegment[] data = {arena.allocate(SHARD_BYTES), arena.allocate(SHARD_BYTES)};
        MemorySegment[] parity = {arena.allocate(SHARD_BYTES), arena.allocate(SHARD_BYTES)};
        MultiBlake3 hashes = new MultiBlake3(data.length);
        for (Runnable kernel :
                List.<Runnable>of(() -> code.encode(data, parity), () -> hashes.update(data))) {
            KernelWarmup.postpone();
            assertThat(allocatedBytes(kernel)).isLessThan(SHARD_BYTES);
            Jit.reserveVectors(Thread.currentThread());
            assertThat(allocatedBytes(kernel)).isGreaterThan(SHARD_BYTES);
        }
    }

    private static long allocatedBytes(Runnable kernel) {
        ThreadMXBean threads = ManagementFactory.getPlatformMXBean(ThreadMXBean.class);
        kernel.run(); // loads the classes
        long before = threads.getCurrentThreadAllocatedBytes();
        kernel.run();
        return threads.getCurrentThreadAllocatedBytes() - before;
    }
}
