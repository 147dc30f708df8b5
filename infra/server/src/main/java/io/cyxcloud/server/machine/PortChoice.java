package io.cyxcloud.server.machine;

import io.cyxcloud.machine.core.DiskEntry;
import io.cyxcloud.machine.core.PortBlock;
import io.cyxcloud.runtime.error.OperatorException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

/** Chooses a machine's ports, and checks that they are free before anything starts. */
final class PortChoice {
    /** The blocks lie below the ephemeral ports, which start at 32768 on Linux. */
    static final int FIRST_PORT = 17_000;

    private static final int BLOCK_COUNT = 128;
    private static final int BLOCK_STRIDE = 64;
    private static final int DEFAULT_S3_PORT = 9_000;

    private PortChoice() {}

    /**
     * Returns the first block in which all ports are free. The search starts at a block that
     * depends on the S3 port, so that servers which start at the same moment choose different ones.
     *
     * @throws OperatorException if there is none
     */
    static PortBlock choose(int s3Port, IntPredicate isFree) {
        for (int i = 0; i < BLOCK_COUNT; i++) {
            int index = Math.floorMod(s3Port - DEFAULT_S3_PORT + i, BLOCK_COUNT);
            PortBlock block = new PortBlock(FIRST_PORT + index * BLOCK_STRIDE);
            if (!block.contains(s3Port) && ports(block).allMatch(isFree)) {
                return block;
            }
        }
        throw new OperatorException(
                "no block of %d free ports from %d: set machine.port"
                        .formatted(PortBlock.SIZE, FIRST_PORT));
    }

    /** Returns the console's port: 9001 next to the default S3 port, otherwise one of the block. */
    static int console(int s3Port, PortBlock block, IntPredicate isFree) {
        return s3Port == DEFAULT_S3_PORT && isFree.test(s3Port + 1) ? s3Port + 1 : block.console();
    }

    /** Checks the ports that a machine with these disks listens on. */
    static void requireFree(String host, PortBlock block, List<DiskEntry> disks) {
        String option =
                disks.isEmpty()
                        ? "--set machine.port=PORT"
                        : "another address: machine.port cannot change after the first start";
        IntStream.concat(
                        IntStream.range(block.first(), block.disk(1)),
                        disks.stream().mapToInt(disk -> block.disk(disk.number())))
                .forEach(port -> requireFree(host, port, option));
    }

    /** Throws {@link OperatorException} if a port cannot be bound. */
    static void requireFree(String host, int port, String option) {
        try {
            bind(host, port);
        } catch (IOException e) {
            throw new OperatorException(
                    "cannot listen on %s:%d: %s. Check the address, free the port, or use %s"
                            .formatted(host, port, e.getMessage(), option),
                    e);
        }
    }

    static boolean isFree(String host, int port) {
        try {
            bind(host, port);
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    private static IntStream ports(PortBlock block) {
        return IntStream.range(block.first(), block.first() + PortBlock.SIZE);
    }

    private static void bind(String host, int port) throws IOException {
        try (ServerSocket probe = new ServerSocket()) {
            probe.setReuseAddress(true);
            probe.bind(new InetSocketAddress(host, port));
        }
    }
}
