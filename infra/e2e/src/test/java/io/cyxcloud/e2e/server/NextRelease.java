package io.cyxcloud.e2e.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.events.codec.SchemaBundle;
import io.cyxcloud.events.object.ObjectAttributes;
import io.cyxcloud.events.value.RulesRange;
import io.cyxcloud.placement.api.row.BucketRow;
import io.cyxcloud.placement.bucket.BucketAggregate;
import java.io.File;
import java.io.IOException;
import java.lang.reflect.RecordComponent;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.ZipFile;
import javax.tools.ToolProvider;

/**
 * Builds this checkout with one more rules version, which refuses some bucket names. It also adds a
 * field to records that occur in commands, events, rows and query responses.
 */
final class NextRelease {
    static final int RULES = RulesRange.SUPPORTED.newest() + 1;
    static final String REFUSED_PREFIX = "legacy-";

    private static final Path CHECKOUT = Path.of("../..").toAbsolutePath().normalize();
    private static final Map<Class<?>, String> EXTENDED =
            Map.of(ObjectAttributes.class, "events", BucketRow.class, "placement-streams/client");

    private NextRelease() {}

    /** Installs the build in a new directory, and returns its launcher. */
    static Path install(Path home) throws IOException {
        Path lib = Files.createDirectories(home.resolve("lib"));
        Path classes = compile(home);
        List<String> patched;
        try (Stream<Path> files = Files.walk(classes)) {
            patched =
                    files.filter(Files::isRegularFile)
                            .map(file -> classes.relativize(file).toString())
                            .toList();
        }
        try (var jars =
                Files.newDirectoryStream(CHECKOUT.resolve("infra/dist/target/dist/lib"), "*.jar")) {
            for (Path jar : jars) {
                List<String> replaced;
                try (var zip = new ZipFile(jar.toFile())) {
                    replaced = patched.stream().filter(name -> zip.getEntry(name) != null).toList();
                }
                Path target = lib.resolve(jar.getFileName());
                if (replaced.isEmpty()) {
                    Files.createSymbolicLink(target, jar);
                    continue;
                }
                try (var zip = FileSystems.newFileSystem(Files.copy(jar, target))) {
                    for (String name : replaced) {
                        Files.write(zip.getPath(name), Files.readAllBytes(classes.resolve(name)));
                    }
                }
            }
        }
        var _ = writeSchemas(lib.resolve("schemas.jar"));
        Files.createSymbolicLink(home.resolve("runtime"), Path.of(System.getProperty("java.home")));
        return Files.copy(
                CHECKOUT.resolve("cyxcloud"),
                home.resolve("cyxcloud"),
                StandardCopyOption.COPY_ATTRIBUTES);
    }

    /** Returns a loader of the build, and of the tests, that shares no classes with this one. */
    static URLClassLoader load(Path home) throws IOException {
        List<URL> urls = new ArrayList<>();
        urls.add(compile(home).toUri().toURL());
        urls.add(writeSchemas(home.resolve("schemas.jar")).toUri().toURL());
        for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
            urls.add(Path.of(entry).toUri().toURL());
        }
        return new URLClassLoader(urls.toArray(URL[]::new), ClassLoader.getPlatformClassLoader());
    }

    private static Path writeSchemas(Path jar) throws IOException {
        try (var zip = FileSystems.newFileSystem(jar, Map.of("create", "true"))) {
            Path codec = Files.createDirectories(zip.getPath("io/cyxcloud/events/codec"));
            Files.write(codec.resolve("schema-history.jsonl"), schemas());
        }
        return jar;
    }

    private static Path compile(Path home) throws IOException {
        Path classes = home.resolve("classes");
        List<String> arguments =
                new ArrayList<>(
                        List.of(
                                "-proc:none",
                                "-parameters",
                                "-d",
                                classes.toString(),
                                "-cp",
                                System.getProperty("java.class.path")));
        arguments.add(
                patch(
                        home,
                        "events",
                        RulesRange.class,
                        "(SUPPORTED = new RulesRange\\(\\d+), \\d+",
                        "$1, " + RULES));
        String rule =
                """
                if (at.rules() >= %d && command instanceof BucketCommand.CreateBucket
                        && command.name().startsWith("%s")) {
                    var no = new BucketRejected(Rejection.INVALID_ARGUMENT, "a reserved name");
                    return new Change<>(command.commandId(), no, () -> {}, List::of);
                }
                $0\
                """
                        .formatted(RULES, REFUSED_PREFIX);
        arguments.add(
                patch(
                        home,
                        "placement-streams/server",
                        BucketAggregate.class,
                        "if \\(at.isOutdated",
                        rule));
        for (var extended : EXTENDED.entrySet()) {
            String names =
                    Stream.of(extended.getKey().getRecordComponents())
                            .map(RecordComponent::getName)
                            .collect(Collectors.joining(", "));
            arguments.add(
                    patch(
                            home,
                            extended.getValue(),
                            extended.getKey(),
                            "public record (\\w+)\\(([^)]*)\\) \\{",
                            "public record $1($2, int added) { public $1($2) { this("
                                    + names
                                    + ", 0); }"));
        }
        assertThat(
                        ToolProvider.getSystemJavaCompiler()
                                .run(null, null, null, arguments.toArray(String[]::new)))
                .isZero();
        return classes;
    }

    private static String patch(
            Path home, String module, Class<?> type, String pattern, String replacement)
            throws IOException {
        Path file =
                CHECKOUT.resolve(
                        module + "/src/main/java/" + type.getName().replace('.', '/') + ".java");
        String source = Files.readString(file);
        assertThat(source).containsPattern(pattern);
        return Files.writeString(
                        home.resolve(file.getFileName()), source.replaceFirst(pattern, replacement))
                .toString();
    }

    private static List<String> schemas() {
        Map<String, String> latest = new TreeMap<>();
        SchemaBundle.events()
                .schemas()
                .forEach(schema -> latest.put(schema.getName(), schema.toString()));
        String names =
                EXTENDED.keySet().stream()
                        .map(Class::getSimpleName)
                        .collect(Collectors.joining("|"));
        Pattern fields = Pattern.compile("\"name\":\"(" + names + ")\".*?\"fields\":\\[");
        return latest.values().stream()
                .filter(fields.asPredicate())
                .map(line ->
                        fields.matcher(line)
                                .replaceAll(
                                        "$0{\"name\":\"added\",\"type\":\"int\",\"default\":0},"))
                .map(line -> "{\"since\":" + RULES + "," + line.substring(1))
                .toList();
    }
}
