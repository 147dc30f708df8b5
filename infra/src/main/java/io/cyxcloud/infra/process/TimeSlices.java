package io.cyxcloud.infra.process;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.util.Map;

/**
 * Asks Linux for short turns on a core. Since 6.12 a thread that wakes goes before one with longer
 * turns (a compiler, a kernel thread, another program), where it would have waited for up to a tick
 * of 4 ms. It gets no larger share, and so needs no privilege; older kernels take no notice. See
 * sched_setattr(2), {@code sched_runtime}.
 */
public final class TimeSlices {
    /** Below the kernel's own on any machine, which is 0.7 ms or more. */
    static final long SHORT_NS = 300_000;

    /** The number of sched_setattr; that of sched_getattr is the next. */
    private static final Map<String, Long> SET_BY_ARCHITECTURE =
            Map.of("amd64", 314L, "aarch64", 274L);

    // struct sched_attr
    private static final long ATTRIBUTES_BYTES = 48;
    private static final long POLICY_AT = 4;
    private static final long RUNTIME_AT = 24;
    private static final int SCHED_OTHER = 0;

    private TimeSlices() {}

    /**
     * For the calling platform thread, and those that it starts from now on. Its nice value stays,
     * and so does a policy that an operator chose.
     *
     * @return whether the kernel took the request
     */
    public static boolean shorten() {
        Long set = SET_BY_ARCHITECTURE.get(System.getProperty("os.arch"));
        if (set == null || !"Linux".equals(System.getProperty("os.name"))) {
            return false;
        }
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment attributes = arena.allocate(ATTRIBUTES_BYTES, Long.BYTES);
            if (!call(set + 1, attributes, ATTRIBUTES_BYTES)
                    || attributes.get(JAVA_INT, POLICY_AT) != SCHED_OTHER) {
                return false;
            }
            attributes.set(JAVA_LONG, RUNTIME_AT, SHORT_NS);
            return call(set, attributes, 0);
        }
    }

    @SuppressWarnings("restricted") // the C library has functions for these since 2.41 only
    private static boolean call(long number, MemorySegment attributes, long third) {
        Linker linker = Linker.nativeLinker();
        var syscall =
                linker.downcallHandle(
                        linker.defaultLookup().findOrThrow("syscall"),
                        FunctionDescriptor.of(
                                JAVA_LONG, JAVA_LONG, JAVA_LONG, ADDRESS, JAVA_LONG, JAVA_LONG),
                        Linker.Option.firstVariadicArg(1));
        try {
            return (long) syscall.invokeExact(number, 0L, attributes, third, 0L) == 0;
        } catch (Throwable e) {
            throw new IllegalStateException("a system call throws nothing", e);
        }
    }
}
