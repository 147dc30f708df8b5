package io.cyxcloud.testkit;

import java.util.concurrent.ThreadLocalRandom;

/** Seeds for randomised tests. {@code -Dseed=N} replays a run. Thread-safe. */
public final class Seeds {
    private static final StackWalker STACK =
            StackWalker.getInstance(StackWalker.Option.RETAIN_CLASS_REFERENCE);

    private Seeds() {}

    /**
     * Returns the {@code seed} system property, or a new seed if it is not set. Prints the seed
     * with the name of the calling class.
     *
     * @throws NumberFormatException if the property is not a number
     */
    public static long next() {
        long seed =
                replaying()
                        ? Long.parseLong(System.getProperty("seed"))
                        : ThreadLocalRandom.current().nextLong(1L << 48);
        System.out.println(STACK.getCallerClass().getSimpleName() + " -Dseed=" + seed);
        return seed;
    }

    /** Returns true if {@code -Dseed} is set. */
    public static boolean replaying() {
        return System.getProperty("seed") != null;
    }
}
