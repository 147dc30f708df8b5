package io.cyxcloud.testkit.cluster;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterResolutionException;

/** Resources that all tests of a JVM share. JUnit closes them in reverse order of creation. */
final class SharedResources {
    private static final ExtensionContext.Namespace NAMESPACE =
            ExtensionContext.Namespace.create(SharedResources.class);

    private record TemporaryDirectory(Path path) implements AutoCloseable {
        @Override
        public void close() throws IOException {
            try (Stream<Path> files = Files.walk(path)) {
                for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                    Files.delete(file);
                }
            }
        }
    }

    private SharedResources() {}

    /** Returns the resource of a type, and starts it on first use. */
    static <T extends AutoCloseable> T get(
            ExtensionContext context, Class<T> type, Callable<T> start) {
        return context.getStore(ExtensionContext.StoreScope.LAUNCHER_SESSION, NAMESPACE)
                .computeIfAbsent(
                        type,
                        _ -> {
                            try {
                                return start.call();
                            } catch (Exception e) {
                                throw new ParameterResolutionException(
                                        "cannot start the shared " + type.getSimpleName(), e);
                            }
                        },
                        type);
    }

    /** Returns a directory that is deleted after all resources created later have been closed. */
    static Path directory(ExtensionContext context) {
        return get(
                        context,
                        TemporaryDirectory.class,
                        () -> new TemporaryDirectory(Files.createTempDirectory("cyxcloud-test")))
                .path();
    }
}
