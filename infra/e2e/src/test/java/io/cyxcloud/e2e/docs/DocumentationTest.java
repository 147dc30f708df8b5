package io.cyxcloud.e2e.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.cli.CyxCloud;
import io.cyxcloud.e2e.docs.MarkdownPage.CodeBlock;
import io.cyxcloud.runtime.config.ConfigKey;
import io.cyxcloud.runtime.config.ConfigLoader;
import io.cyxcloud.runtime.config.CyxConfig;
import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;

/** Checks the documentation against the code. {@link DocumentedCommandsIT} runs its commands. */
class DocumentationTest {
    private static final int COLUMNS_MAX = 120;
    private static final int README_WORDS_MAX = 600;
    private static final Pattern TEST_CLASS = Pattern.compile("\\b([A-Z]\\w*[a-z0-9](Test|IT))\\b");
    private static final Pattern STRING_LITERAL = Pattern.compile("\"((?:[^\"\\\\\n]|\\\\.)*+)\"");

    /** A command that is quoted, or that is a whole line of help. */
    private static final Pattern ADVICE = Pattern.compile("(?:['`]|^ +)((?:\\./)?cyxcloud [^'`]*)");

    private final CommandLine cli = CyxCloud.commandLine();
    private final List<MarkdownPage> pages;

    DocumentationTest() throws IOException {
        pages = MarkdownPage.all();
    }

    @Test
    void readmeIsShort() throws IOException {
        String readme = Files.readString(MarkdownPage.ROOT.resolve("README.md"));
        assertThat(readme.split("\\s+")).hasSizeLessThanOrEqualTo(README_WORDS_MAX);
    }

    @Test
    void linesAreWrapped() {
        assertNone(page ->
                page.lines().stream()
                        .filter(line -> !line.startsWith("|"))
                        .filter(line ->
                                line.replaceAll("https://\\S+", "").length() > COLUMNS_MAX));
    }

    @Test
    void linksResolve() {
        assertNone(DocumentationTest::brokenLinks);
    }

    @Test
    void everyPageIsLinked() {
        Set<Path> linked =
                pages.stream()
                        .flatMap(page ->
                                page.links()
                                        .map(link -> target(page, link))
                                        .filter(target -> !target.equals(page.file())))
                        .collect(Collectors.toSet());
        assertThat(pages)
                .filteredOn(page -> !linked.contains(page.file()))
                .map(MarkdownPage::toString)
                .isSubsetOf("README.md");
    }

    @Test
    void namedTestClassesExist() throws IOException {
        Set<String> files =
                sourceFiles().stream()
                        .map(file -> file.getFileName().toString())
                        .collect(Collectors.toSet());
        assertNone(page ->
                MarkdownPage.matches(TEST_CLASS, String.join("\n", page.lines()))
                        .filter(name -> !files.contains(name + ".java")));
    }

    @Test
    void namedConfigurationKeysExist() {
        List<String> keys =
                ConfigKey.publicOf(CyxConfig.class).stream().map(ConfigKey::path).toList();
        String sections =
                keys.stream()
                        .map(key -> key.substring(0, key.indexOf('.')))
                        .distinct()
                        .collect(Collectors.joining("|", "(", ")"));
        assertNone(page ->
                page.codeSpans()
                        .filter(_ -> !page.file().endsWith("CHANGELOG.md")) // lists former keys
                        .filter(_ -> !page.toString().startsWith("docs/internals/")) // packages
                        .filter(span -> span.matches(sections + "\\.(?!yaml$|json$)[A-Za-z.]+"))
                        .filter(span -> !keys.contains(span)));
    }

    @Test
    void configurationExamplesLoad(@TempDir Path directory) throws IOException {
        for (MarkdownPage page : pages) {
            for (CodeBlock block : page.blocks()) {
                if (block.language().equals("yaml")
                        && !block.directive("file").equals(Optional.of("setup.yaml"))) {
                    Path file = directory.resolve(page.file().getFileName() + ".yaml");
                    Files.writeString(file, block.text());
                    assertThat(new ConfigLoader().file(file).load()).isNotNull();
                }
            }
        }
    }

    @Test
    void commandsInBlocksParse() {
        assertNone(this::unparsableCommands);
    }

    @Test
    void commandsInProseExist() {
        assertNone(page -> unknownCommands(page.codeSpans()));
    }

    @Test
    void commandsInMessagesExist() throws IOException {
        List<String> advice = new ArrayList<>();
        for (Path file : sourceFiles()) {
            // Benchmarks are not on this class path.
            if (MarkdownPage.ROOT
                    .relativize(file)
                    .toString()
                    .matches("(?!perf/).*/src/main/.*\\.java")) {
                advice(Files.readString(file)).forEach(advice::add);
            }
        }
        assertThat(advice).contains("cyxcloud topics create");
        assertThat(unknownCommands(advice.stream().filter(text -> !text.equals("cyxcloud bench"))))
                .isEmpty();
    }

    @Test
    void blocksAreRunnableOrGiveAReason() {
        assertNone(DocumentationTest::unrunnableCommands);
    }

    @Test
    void checksFindPlantedErrors() {
        MarkdownPage page =
                MarkdownPage.parse(
                        MarkdownPage.ROOT.resolve("planted.md"),
                        """
                        [a](LICENSE) [b](absent.md) [c](README.md#two-commands) [d](README.md#absent)
                        `cyxcloud user key`, `cyxcloud user absent`, `cyxcloud status --absent`
                        ```sh
                        cyxcloud mb
                        cyxcloud status | cat
                        ```
                        <!-- not run: planted -->
                        ```sh
                        aws s3 ls
                        ```
                        """);
        assertThat(brokenLinks(page)).containsExactly("absent.md", "README.md#absent");
        assertThat(unknownCommands(page.codeSpans()))
                .containsExactly("cyxcloud user absent", "cyxcloud status --absent");
        assertThat(unparsableCommands(page)).singleElement().asString().startsWith("cyxcloud mb");
        assertThat(unrunnableCommands(page)).containsExactly("cyxcloud status | cat");
        String source = "f(\"run 'cyxcloud user\"\n + \" absent'\", \"  cyxcloud ls --absent\")";
        assertThat(unknownCommands(advice(source)))
                .containsExactly("cyxcloud user absent", "cyxcloud ls --absent");
    }

    private void assertNone(Function<MarkdownPage, Stream<String>> problems) {
        assertThat(pages).isNotEmpty();
        assertThat(pages.stream().flatMap(page -> problems.apply(page).map(p -> page + ": " + p)))
                .isEmpty();
    }

    private static Stream<String> brokenLinks(MarkdownPage page) {
        return page.links().filter(link -> !link.matches("https?://.*") && !resolves(page, link));
    }

    private static boolean resolves(MarkdownPage page, String link) {
        Path target = target(page, link);
        int hash = link.indexOf('#');
        return Files.exists(target)
                && (hash < 0
                        || MarkdownPage.read(target)
                                .anchors()
                                .anyMatch(link.substring(hash + 1)::equals));
    }

    private static Path target(MarkdownPage page, String link) {
        String path = link.replaceFirst("#.*", "");
        return path.isEmpty() ? page.file() : page.file().resolveSibling(path).normalize();
    }

    private Stream<String> unparsableCommands(MarkdownPage page) {
        return page.blocks().stream()
                .flatMap(block -> block.commands().stream())
                .filter(ShellCommand::isCyxCloud)
                .mapMulti((command, problems) -> {
                    try {
                        cli.parseArgs(command.arguments().toArray(String[]::new));
                    } catch (ParameterException e) {
                        problems.accept(command + ": " + e.getMessage());
                    }
                });
    }

    private static Stream<String> unrunnableCommands(MarkdownPage page) {
        return page.blocks().stream()
                .flatMap(block -> CommandRunner.commandsToRun(block).stream())
                .filter(command -> !command.isRunnable())
                .map(ShellCommand::toString);
    }

    /** Returns the commands that the string literals of a Java source advise. */
    private static Stream<String> advice(String source) {
        return MarkdownPage.matches(STRING_LITERAL, source.replaceAll("\"\\s*\\+\\s*\"", ""))
                .flatMap(literal -> MarkdownPage.matches(ADVICE, literal));
    }

    /** Prose may omit required arguments, so only subcommand and option names are checked. */
    private Stream<String> unknownCommands(Stream<String> lines) {
        return lines.map(ShellCommand::parse)
                .filter(command -> command.isCyxCloud() && !namesExist(command))
                .map(ShellCommand::toString);
    }

    private boolean namesExist(ShellCommand command) {
        CommandSpec spec = cli.getCommandSpec();
        boolean afterOption = false;
        for (String word : command.arguments()) {
            CommandLine subcommand = spec.subcommands().get(word);
            if (word.startsWith("-")) {
                afterOption = true;
                if (spec.findOption(word) == null) {
                    return false;
                }
            } else if (subcommand != null) {
                spec = subcommand.getCommandSpec();
            } else if (!afterOption
                    && word.matches("[a-z-]+")
                    && spec.positionalParameters().isEmpty()) {
                return false;
            }
        }
        return true;
    }

    private static List<Path> sourceFiles() throws IOException {
        List<Path> files = new ArrayList<>();
        Files.walkFileTree(
                MarkdownPage.ROOT,
                new SimpleFileVisitor<>() {
                    @Override
                    public FileVisitResult preVisitDirectory(
                            Path path, BasicFileAttributes unused) {
                        // These are large, and other processes change them during the test.
                        boolean skipped =
                                MarkdownPage.ROOT
                                        .relativize(path)
                                        .toString()
                                        .matches("\\.git|data|(.*/)?target");
                        return skipped ? FileVisitResult.SKIP_SUBTREE : FileVisitResult.CONTINUE;
                    }

                    @Override
                    public FileVisitResult visitFile(Path path, BasicFileAttributes unused) {
                        files.add(path);
                        return FileVisitResult.CONTINUE;
                    }
                });
        return files;
    }
}
