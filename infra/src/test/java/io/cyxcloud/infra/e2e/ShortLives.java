package io.cyxcloud.infra.e2e;

import io.cyxcloud.infra.roles.RoleKind;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * Java flags of processes that live for a minute. The optimising compiler would take half of their
 * CPU time and never pay it back, so it gets the kernels alone, which crawl without it.
 */
final class ShortLives {
    static final List<String> FLAGS =
            List.of("-XX:+UnlockDiagnosticVMOptions", "-XX:CompilerDirectivesFile=" + directives());

    private ShortLives() {}

    /** With the role's own, and more. */
    static List<String> flags(RoleKind role, String... more) {
        return Stream.of(role.javaFlags(), FLAGS, List.of(more)).flatMap(List::stream).toList();
    }

    private static Path directives() {
        return Path.of(
                URI.create(String.valueOf(ShortLives.class.getResource("kernels-only.json"))));
    }
}
