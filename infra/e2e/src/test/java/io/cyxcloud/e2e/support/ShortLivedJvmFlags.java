package io.cyxcloud.e2e.support;

import io.cyxcloud.server.roles.RoleKind;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * JVM flags for processes that live for about a minute. The optimizing compiler would use half of
 * their CPU time without paying it back, so it compiles only the SIMD kernels, which are very slow
 * without it.
 */
public final class ShortLivedJvmFlags {
    public static final List<String> FLAGS =
            List.of("-XX:+UnlockDiagnosticVMOptions", "-XX:CompilerDirectivesFile=" + directives());

    private ShortLivedJvmFlags() {}

    /** Returns the role's flags, these flags and any additional ones. */
    public static List<String> flags(RoleKind role, String... more) {
        return Stream.of(role.javaFlags(), FLAGS, List.of(more)).flatMap(List::stream).toList();
    }

    private static Path directives() {
        return Path.of(
                URI.create(
                        String.valueOf(ShortLivedJvmFlags.class.getResource("kernels-only.json"))));
    }
}
