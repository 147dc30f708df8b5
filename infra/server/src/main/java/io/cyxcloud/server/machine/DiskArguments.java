package io.cyxcloud.server.machine;

import io.cyxcloud.machine.core.PortBlock;
import io.cyxcloud.runtime.error.OperatorException;
import io.cyxcloud.runtime.process.DirectoryTree;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Expands ranges in directory names, such as {@code /mnt/d{1...4}}, to MinIO's names. Pure. */
public final class DiskArguments {
    private static final Pattern RANGE =
            Pattern.compile("\\{([0-9a-f]{1,15})\\.{3}([0-9a-f]{1,15})}");

    private DiskArguments() {}

    /**
     * Returns the directories in order. Both bounds of a range are included.
     *
     * @throws OperatorException for a URL, a malformed range, or too many directories
     */
    public static List<Path> expand(List<String> arguments) {
        List<Path> directories = new ArrayList<>();
        for (String argument : arguments) {
            if (argument.contains("://")) {
                throw new OperatorException(
                        argument
                                + " is not a directory. List only this machine's directories, and add further machines with 'cyxcloud join-token' and --join");
            }
            if (argument.isBlank()
                    || RANGE.matcher(argument)
                            .replaceAll("0")
                            .matches("(?s).*([{}\u2026]|\\.{3}).*")) {
                throw new OperatorException(
                        "'%s': expected a directory, or a range with three dots such as /mnt/d{1...4}"
                                .formatted(argument));
            }
            expand(argument, directories);
        }
        return directories;
    }

    private static void expand(String pattern, List<Path> directories) {
        Matcher range = RANGE.matcher(pattern);
        if (!range.find()) {
            if (directories.size() == PortBlock.DISKS_MAX) {
                throw new OperatorException(
                        "expected at most %d directories".formatted(PortBlock.DISKS_MAX));
            }
            directories.add(DirectoryTree.requireLocal(Path.of(pattern)));
            return;
        }
        String from = range.group(1);
        String to = range.group(2);
        int radix = (from + to).matches("[0-9]+") ? 10 : 16;
        long first = Long.parseLong(from, radix);
        long last = Long.parseLong(to, radix);
        if (first > last) {
            throw new OperatorException(pattern + ": expected the lower bound first");
        }
        int width = from.matches("0.+") || to.matches("0.+") ? to.length() : 0;
        for (long number = first; number <= last; number++) {
            String digits = Long.toString(number, radix);
            expand(
                    range.replaceFirst("0".repeat(Math.max(0, width - digits.length())) + digits),
                    directories);
        }
    }
}
