package io.cyxcloud.perf.kernel;

import java.util.Locale;
import java.util.function.Supplier;

/**
 * One row of the results: a task at a size, run by one kernel. Cases with the same task and size
 * are compared with their baseline.
 *
 * @param size the display size, such as {@code 64 KiB}
 * @param baseline whether this case is the baseline for its task and size
 * @param bytes the bytes processed per run, used to compute throughput
 * @param preparation creates the workload and its buffers in the measuring JVM
 */
public record KernelCase(
        String task,
        String size,
        String kernel,
        boolean baseline,
        long bytes,
        Supplier<Workload> preparation) {
    public KernelCase {
        if (bytes < 1) {
            throw new IllegalArgumentException("bytes must be positive: " + bytes);
        }
    }

    /**
     * Returns the unique id used as the JMH parameter, such as {@code rs-10-4-encode/64-kib/wide}.
     */
    String id() {
        return slug(task) + "/" + slug(size) + "/" + slug(kernel);
    }

    boolean isSameTask(KernelCase other) {
        return task.equals(other.task) && size.equals(other.size);
    }

    private static String slug(String text) {
        return text.toLowerCase(Locale.ROOT)
                .replaceAll("[^a-z0-9+.]+", "-")
                .replaceAll("^-|-$", "");
    }
}
