package io.cyxcloud.console.core;

import java.text.Normalizer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.NavigableSet;
import java.util.Set;
import java.util.StringJoiner;
import java.util.TreeSet;
import java.util.regex.Pattern;

/** Turns object keys into names that every zip tool extracts below its target directory. */
public final class ZipNames {
    /** Separators and wildcards of any system, and the endings that Windows drops, as in "..". */
    private static final Pattern UNSAFE = Pattern.compile("[\\x00-\\x1f\\x7f\\\\:*?\"<>|]|[. ]\\z");

    private static final Pattern DEVICE =
            Pattern.compile("(?i)(con|prn|aux|nul|com[0-9]|lpt[0-9])(\\..*)?");

    private ZipNames() {}

    /**
     * Returns an entry name for each path. Unsafe characters are percent-encoded. Names that would
     * collide, also on a file system that ignores case, get a number.
     *
     * @param paths a path that ends with a slash is a directory
     */
    public static List<String> of(List<String> paths) {
        List<String> safe = paths.stream().map(ZipNames::escape).toList();
        TreeSet<String> all = new TreeSet<>();
        safe.forEach(name -> all.add(fold(name)));
        Set<String> used = new HashSet<>();
        List<String> names = new ArrayList<>();
        int number = 1;
        for (String wanted : safe) {
            String name = wanted;
            while (isDirectory(all, name) || !used.add(fold(name))) {
                number++;
                name =
                        wanted.endsWith("/")
                                ? wanted.substring(0, wanted.length() - 1) + " (" + number + ")/"
                                : wanted + " (" + number + ")";
            }
            names.add(name);
        }
        return names;
    }

    private static boolean isDirectory(NavigableSet<String> all, String name) {
        String directory = fold(name) + "/";
        String next = all.ceiling(directory);
        return next != null && next.startsWith(directory);
    }

    private static String fold(String name) {
        return Normalizer.normalize(name, Normalizer.Form.NFC).toLowerCase(Locale.ROOT);
    }

    private static String escape(String path) {
        boolean directory = path.endsWith("/");
        StringJoiner name = new StringJoiner("/", "", directory ? "/" : "");
        for (String segment :
                path.substring(0, path.length() - (directory ? 1 : 0)).split("/", -1)) {
            String escaped =
                    UNSAFE.matcher(segment)
                            .replaceAll(match -> "%%%02X".formatted((int) match.group().charAt(0)));
            name.add(
                    escaped.isEmpty() || DEVICE.matcher(escaped).matches()
                            ? "_" + escaped
                            : escaped);
        }
        return name.toString();
    }
}
