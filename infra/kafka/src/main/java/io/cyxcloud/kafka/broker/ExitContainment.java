package io.cyxcloud.kafka.broker;

import java.util.function.Consumer;
import org.apache.kafka.common.utils.Exit;
import org.jspecify.annotations.Nullable;

/**
 * Keeps an embedded broker from ending the process, as Kafka does when its log directory fails. The
 * broker is identified by a value that its threads inherit. Other threads exit as usual.
 */
final class ExitContainment {
    private static final InheritableThreadLocal<@Nullable Consumer<String>> OWNER =
            new InheritableThreadLocal<>();

    static {
        Exit.setHaltProcedure((status, _) -> {
            throwIfContained();
            Runtime.getRuntime().halt(status);
        });
        Exit.setExitProcedure((status, _) -> {
            throwIfContained();
            Runtime.getRuntime().exit(status);
        });
    }

    private ExitContainment() {}

    /** Reports attempts to exit on this thread, and on the threads that it starts from now on. */
    static void enter(Consumer<String> onExit) {
        OWNER.set(onExit);
    }

    private static void throwIfContained() {
        Consumer<String> owner = OWNER.get();
        if (owner != null) {
            String reason = "fatal error in thread " + Thread.currentThread().getName();
            owner.accept(reason);
            // Kafka assumes that the call does not return.
            throw new IllegalStateException(reason + "; stopping this log replica only");
        }
    }
}
