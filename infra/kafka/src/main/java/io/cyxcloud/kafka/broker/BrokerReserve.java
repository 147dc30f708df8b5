package io.cyxcloud.kafka.broker;

import io.cyxcloud.events.thread.BackgroundThread;
import io.cyxcloud.runtime.error.OperatorException;
import io.cyxcloud.runtime.log.BrokerDisk;
import io.cyxcloud.shardstore.engine.log.SpaceReserve;
import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a {@link SpaceReserve} in a broker's log directory. Kafka halts when a write fails for lack
 * of space, and needs space to start again. The reserve is released shortly before that happens, or
 * at the next start, and is allocated again when space is back.
 *
 * <p>With R as {@link BrokerDisk#freeBytesMin}, the reserve is at most R/2 and is released below
 * R/4. Releasing it therefore never reopens the gateways for writes. One thread of its own.
 */
final class BrokerReserve implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(BrokerReserve.class);
    private static final long POLL_MS_MIN = 100;
    private static final long POLL_MS_MAX = 5_000;

    /** More than a disk writes. */
    private static final long WRITE_BYTES_PER_MS = 4L << 20;

    private static final Duration START_POLL = Duration.ofSeconds(1);
    private static final int START_POLLS_PER_MESSAGE = 30;
    private static final long RESERVE_BYTES_MAX = 128L << 20;

    /** Kafka rewrites checkpoints and indexes at startup. */
    private static final long START_FREE_BYTES_MIN = 1 << 20;

    /**
     * If free space drops by more than this between polls, a released reserve would be consumed
     * too.
     */
    private static final long SLOW_BYTES_MAX = 256 << 10;

    private final Path directory;
    private final FileStore disk;
    private final SpaceReserve reserve;
    private final long freeBytesMin;
    private final BackgroundThread thread = new BackgroundThread("reserve");

    BrokerReserve(Path directory) throws IOException {
        this.directory = directory;
        this.disk = Files.getFileStore(directory);
        this.reserve = new SpaceReserve(directory);
        this.freeBytesMin = BrokerDisk.freeBytesMin(disk.getTotalSpace(), 0);
    }

    /** Releases the reserve if the disk is full, and throws if the broker still cannot start. */
    void requireSpace() throws IOException {
        releaseIfFull();
        if (disk.getUsableSpace() < START_FREE_BYTES_MIN) {
            throw new IOException("the file system of " + directory + " is full");
        }
    }

    void releaseIfFull() throws IOException {
        if (disk.getUsableSpace() < Math.max(freeBytesMin / 4, START_FREE_BYTES_MIN)) {
            reserve.release();
        }
    }

    /** Releases the reserve if the disk is full, and blocks until the broker can start. */
    void awaitSpace() throws IOException {
        releaseIfFull();
        for (int polls = 0; disk.getUsableSpace() < START_FREE_BYTES_MIN; polls++) {
            if (polls % START_POLLS_PER_MESSAGE == 0) {
                LOG.error(
                        "the file system of {} is full and the reserve is used up. Free space there"
                                + " or grow it, and the broker starts by itself. Do not delete"
                                + " files in that directory",
                        directory);
            }
            try {
                Thread.sleep(START_POLL);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new OperatorException("stopped while waiting for space in " + directory, e);
            }
        }
    }

    /** Starts the thread that maintains the reserve. */
    void start() {
        thread.start(this::run);
    }

    private void run() throws InterruptedException {
        long sizeBytes = Math.min(freeBytesMin / 2, RESERVE_BYTES_MAX);
        long freeBefore = Long.MAX_VALUE;
        while (!thread.isStopping()) {
            try {
                long free = disk.getUsableSpace();
                if (free < freeBytesMin / 4 && freeBefore - free <= SLOW_BYTES_MAX) {
                    reserve.release();
                } else if (free > freeBytesMin + 2 * sizeBytes) {
                    reserve.allocate(sizeBytes);
                }
                freeBefore = free;
            } catch (IOException e) {
                LOG.debug("could not read the free space of {}", directory, e);
            }
            long untilFullMs = (freeBefore - freeBytesMin) / WRITE_BYTES_PER_MS;
            Thread.sleep(Math.clamp(untilFullMs, POLL_MS_MIN, POLL_MS_MAX));
        }
    }

    @Override
    public void close() {
        thread.interrupt(Duration.ZERO);
    }
}
