package io.cyxcloud.server.process;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * Tells Linux which threads of this process requests wait for. One that wakes behind a long runner
 * (a compiler, a fold, a kernel thread) stays there until the next tick, up to 4 ms, unless it has
 * shorter turns (since Linux 6.12) and has not had more than its share, which its nice value says.
 *
 * <p>Threads start with what their starter has. A policy that an operator chose is left alone, and
 * other systems are told nothing. See sched_setattr(2). Thread-safe.
 */
public final class Precedence {
    /** The shortest that Linux takes: the long runner goes on when less is left of its own turn. */
    static final long SHORT_TURN_NS = 100_000;

    /** Behind questions, and before everything else: Linux's own turns are 0.7 ms or more. */
    static final long FOLD_TURN_NS = 300_000;

    /** A ninth of the share: with much less, a busy process would take minutes to warm up. */
    private static final int COMPILERS_NICER_BY = 10;

    // how names of threads begin; Linux keeps 15 characters
    private static final String FOLD = "cyx-placement-";
    private static final List<String> COMPILERS = List.of("C1 Compiler", "C2 Compiler");

    /** The number of sched_setattr; that of sched_getattr is the next. */
    private static final Map<String, Long> SET_BY_ARCHITECTURE =
            Map.of("amd64", 314L, "aarch64", 274L);

    private static final long CALLING_THREAD = 0;

    // struct sched_attr
    private static final long ATTRIBUTES_BYTES = 48;
    private static final long POLICY_AT = 4;
    private static final long NICE_AT = 16;
    private static final long RUNTIME_AT = 24;
    private static final int SCHED_OTHER = 0;

    private record Share(int nice, long turnNs) {}

    private Precedence() {}

    /**
     * Asks for short turns for the calling platform thread, which needs no privilege.
     *
     * @return whether the kernel took the request
     */
    public static boolean shortenTurns() {
        return change(CALLING_THREAD, now -> new Share(now.nice, SHORT_TURN_NS));
    }

    /**
     * Gives folds longer turns, and compilers less of a precedence that the process was started
     * with. Folds keep all of it, as commits wait for them. To be called once, when they run.
     */
    public static void holdBackLongRunners() {
        for (long thread : threads()) {
            String name = name(thread);
            if (name.startsWith(FOLD)) {
                change(thread, now -> new Share(now.nice, FOLD_TURN_NS));
            } else if (COMPILERS.stream().anyMatch(name::startsWith)) {
                change(thread, now -> new Share(niceOfCompilers(now.nice), now.turnNs));
            }
        }
    }

    /**
     * Makes the process one that was started with this nice value.
     *
     * @param nice -20 to 19; less than it has needs {@code CAP_SYS_NICE} or {@code RLIMIT_NICE}
     * @return whether the kernel took the request
     */
    public static boolean renice(int nice) {
        UnaryOperator<Share> to = now -> new Share(nice, now.turnNs);
        threads().forEach(thread -> change(thread, to));
        return change(CALLING_THREAD, to);
    }

    /** Never less than other programs have, unless the process has. */
    static int niceOfCompilers(int nice) {
        return nice < 0 ? Math.min(0, nice + COMPILERS_NICER_BY) : nice;
    }

    private static List<Long> threads() {
        try (Stream<Path> directories = Files.list(Path.of("/proc/self/task"))) {
            return directories.map(one -> Long.valueOf(one.getFileName().toString())).toList();
        } catch (IOException e) {
            return List.of(); // not Linux
        }
    }

    private static String name(long thread) {
        try {
            return Files.readString(Path.of("/proc/self/task/" + thread + "/comm"));
        } catch (IOException e) {
            return ""; // it has ended
        }
    }

    private static boolean change(long thread, UnaryOperator<Share> how) {
        Long set = SET_BY_ARCHITECTURE.get(System.getProperty("os.arch"));
        if (set == null || !"Linux".equals(System.getProperty("os.name"))) {
            return false;
        }
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment attributes = arena.allocate(ATTRIBUTES_BYTES, Long.BYTES);
            if (!call(set + 1, thread, attributes, ATTRIBUTES_BYTES)
                    || attributes.get(JAVA_INT, POLICY_AT) != SCHED_OTHER) {
                return false;
            }
            Share wanted =
                    how.apply(
                            new Share(
                                    attributes.get(JAVA_INT, NICE_AT),
                                    attributes.get(JAVA_LONG, RUNTIME_AT)));
            attributes.set(JAVA_INT, NICE_AT, wanted.nice);
            attributes.set(JAVA_LONG, RUNTIME_AT, wanted.turnNs);
            return call(set, thread, attributes, 0);
        }
    }

    @SuppressWarnings("restricted") // the C library has functions for these since 2.41 only
    private static boolean call(long number, long thread, MemorySegment attributes, long third) {
        Linker linker = Linker.nativeLinker();
        var syscall =
                linker.downcallHandle(
                        linker.defaultLookup().findOrThrow("syscall"),
                        FunctionDescriptor.of(
                                JAVA_LONG, JAVA_LONG, JAVA_LONG, ADDRESS, JAVA_LONG, JAVA_LONG),
                        Linker.Option.firstVariadicArg(1));
        try {
            return (long) syscall.invokeExact(number, thread, attributes, third, 0L) == 0;
        } catch (Throwable e) {
            throw new IllegalStateException("a system call throws nothing", e);
        }
    }
}
