package io.cyxcloud.e2e.docs;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A page of the project's documentation, split into prose and fenced code blocks. Immutable.
 *
 * @param prose the page without its code blocks
 */
record MarkdownPage(Path file, List<String> lines, String prose, List<CodeBlock> blocks) {
    /** The root of the checkout. Tests run in their module's directory. */
    static final Path ROOT = Path.of("../..").toAbsolutePath().normalize();

    private static final Pattern CODE_SPAN = Pattern.compile("`([^`]+)`");
    private static final Pattern LINK = Pattern.compile("]\\(([^)\\s]+)\\)");
    private static final Pattern HEADING = Pattern.compile("(?m)^#+ (.+)$");

    /**
     * A fenced code block.
     *
     * @param precedingLine the line before the fence, which may hold a directive
     */
    record CodeBlock(String precedingLine, String language, String text) {
        /** Returns the argument of the comment {@code <!-- name: argument -->}, if present. */
        Optional<String> directive(String name) {
            return matches(Pattern.compile("^<!-- " + name + ": (.+) -->$"), precedingLine)
                    .findFirst();
        }

        /** Returns the commands of an {@code sh} block. Other blocks have none. */
        List<ShellCommand> commands() {
            return language.equals("sh") ? ShellCommand.parseAll(text) : List.of();
        }
    }

    /** Reads the pages in the root of the checkout and under {@code docs}. */
    static List<MarkdownPage> all() throws IOException {
        try (Stream<Path> top = Files.list(ROOT);
                Stream<Path> docs = Files.walk(ROOT.resolve("docs"))) {
            return Stream.concat(top, docs)
                    .filter(file -> file.toString().endsWith(".md"))
                    .sorted()
                    .map(MarkdownPage::read)
                    .toList();
        }
    }

    static MarkdownPage read(Path file) {
        try {
            return parse(file, Files.readString(file));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static MarkdownPage parse(Path file, String markdown) {
        List<String> lines = markdown.lines().toList();
        StringBuilder prose = new StringBuilder();
        List<CodeBlock> blocks = new ArrayList<>();
        int fence = -1;
        for (int i = 0; i < lines.size(); i++) {
            boolean isFence = lines.get(i).strip().startsWith("```");
            if (isFence && fence < 0) {
                fence = i;
            } else if (isFence) {
                blocks.add(
                        new CodeBlock(
                                fence == 0 ? "" : lines.get(fence - 1).strip(),
                                lines.get(fence).strip().substring("```".length()),
                                String.join("\n", lines.subList(fence + 1, i)).stripIndent()));
                fence = -1;
            } else if (fence < 0) {
                prose.append(lines.get(i)).append('\n');
            }
        }
        if (fence >= 0) {
            throw new IllegalArgumentException(
                    file + ": unclosed code block at line " + (fence + 1));
        }
        return new MarkdownPage(file, lines, prose.toString(), List.copyOf(blocks));
    }

    Stream<String> codeSpans() {
        return matches(CODE_SPAN, prose);
    }

    /** Returns the targets of all links and images. */
    Stream<String> links() {
        return matches(LINK, CODE_SPAN.matcher(prose).replaceAll(""));
    }

    /** Returns the anchors that GitHub derives from the headings. */
    Stream<String> anchors() {
        return matches(HEADING, prose)
                .map(heading -> heading.toLowerCase(Locale.ROOT).replaceAll("[^\\w -]", ""))
                .map(heading -> heading.replace(' ', '-'));
    }

    /** Returns the first group of each match. */
    static Stream<String> matches(Pattern pattern, String text) {
        return pattern.matcher(text).results().map(match -> match.group(1));
    }

    @Override
    public String toString() {
        return ROOT.relativize(file).toString();
    }
}
