package io.cyxcloud.e2e.support;

import java.net.URI;
import java.nio.file.Path;
import java.util.List;

/**
 * JVM flags for processes that live for about a minute. The optimizing compiler would use half of
 * their CPU time without paying it back, so it compiles only the SIMD kernels, which are very slow
 * without it.
 */
public final class ShortLivedJvmFlags {
    public static final List<String> FLAGS =
            List.of("-XX:+UnlockDiagnosticVMOptions", "-XX:CompilerDirectivesFile=" + directives());

    private ShortLivedJvmFlags() {}

    private static Path directives() {
        return Path.of(
                URI.create(
                        String.valueOf(ShortLivedJvmFlags.class.getResource("kernels-only.json"))));
    }
}
