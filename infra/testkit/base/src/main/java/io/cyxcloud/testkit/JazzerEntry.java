package io.cyxcloud.testkit;

import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The methods that Jazzer finds by name, so that nothing compiles against it. Not thread-safe. */
public final class JazzerEntry {
    private static @Nullable FuzzTarget target;

    private JazzerEntry() {}

    /** Takes a class, its static method that returns a target, and a directory for the seeds. */
    public static void fuzzerInitialize(String[] arguments) throws Exception {
        Method factory = Class.forName(arguments[0]).getDeclaredMethod(arguments[1]);
        factory.setAccessible(true);
        target = (FuzzTarget) Objects.requireNonNull(factory.invoke(null));
        for (byte[] seed : target.seeds()) {
            Files.write(Path.of(arguments[2], "seed" + Arrays.hashCode(seed)), seed);
        }
    }

    /**
     * Confirms an exceeded limit without Jazzer's hooks. In 0.30.0, those on string methods can
     * allocate over ten times as much as the parser.
     */
    public static void fuzzerTestOneInput(byte[] input) throws ReflectiveOperationException {
        FuzzTarget fuzzed = Objects.requireNonNull(target);
        try {
            fuzzed.explore(input);
        } catch (FuzzTarget.LimitExceeded _) {
            Field hooks =
                    Class.forName("com.code_intelligence.jazzer.runtime.JazzerInternal")
                            .getField("hooksEnabled");
            hooks.setBoolean(null, false);
            fuzzed.explore(input);
            hooks.setBoolean(null, true);
        }
    }

    /** A parser that trusts a length. Without guidance, no fuzzer gets past its magic number. */
    static FuzzTarget planted() {
        return new FuzzTarget(
                1,
                List.of(new byte[9]),
                List.of(BufferUnderflowException.class),
                input -> {
                    ByteBuffer in = ByteBuffer.wrap(input);
                    if (in.getLong() == 0x706c616e74656421L) {
                        in.get(new byte[Byte.toUnsignedInt(in.get()) << 16]);
                    }
                });
    }
}
