package io.cyxcloud.e2e.docs;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * One command of a documented shell script. Supports words, single quotes, comments and line
 * continuations; an operator must be a word of its own. Immutable.
 */
record ShellCommand(List<String> words) {
    private static final Pattern WORD = Pattern.compile("('[^']*'|\\S+)");
    private static final Set<String> OPERATORS = Set.of("|", "&", "&&", ">");

    static List<ShellCommand> parseAll(String script) {
        return script.replace("\\\n", " ")
                .lines()
                .map(ShellCommand::parse)
                .filter(command -> !command.words().isEmpty())
                .toList();
    }

    static ShellCommand parse(String line) {
        return new ShellCommand(
                MarkdownPage.matches(WORD, line)
                        .takeWhile(word -> !word.startsWith("#"))
                        .map(word -> word.replace("'", ""))
                        .toList());
    }

    boolean isCyxCloud() {
        return !words.isEmpty() && words.getFirst().matches("(\\./)?cyxcloud");
    }

    /** Returns the words between the program's name and the first operator. */
    List<String> arguments() {
        return words.stream().skip(1).takeWhile(word -> !OPERATORS.contains(word)).toList();
    }

    /** Returns the file that receives standard output, if it is redirected. */
    Optional<String> outputFile() {
        int index = words.indexOf(">");
        return index < 0 ? Optional.empty() : Optional.of(words.get(index + 1));
    }

    /** Returns whether {@link CommandRunner} can run all of this command. */
    boolean isRunnable() {
        int redirectionCount = outputFile().isPresent() ? 2 : 0;
        return isCyxCloud() && words.size() == 1 + arguments().size() + redirectionCount;
    }

    @Override
    public String toString() {
        return String.join(" ", words);
    }
}
