package io.cyxcloud.s3.operations.core;

import io.cyxcloud.s3.operations.core.Member.Support;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.StringTokenizer;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The members of a request by name. Immutable: each method returns an extended copy, in which a
 * later declaration replaces an earlier one.
 *
 * <p>The form of a name gives its location: {@code ?versionId} is a query parameter, {@code
 * /Delete/Quiet} is an XML element, and anything else is a lower-case header. Arguments called
 * {@code names} are separated by white space. A trailing {@code *} marks a repeatable member.
 */
public final class Members {
    /** Matches every header with this prefix. */
    public static final String USER_METADATA = "x-amz-meta-";

    static final Members NONE = new Members(Map.of());

    private final Map<String, Member> byName;
    private final Set<String> parents;

    private Members(Map<String, Member> byName) {
        this.byName = Map.copyOf(byName);
        this.parents =
                byName.keySet().stream()
                        .filter(name -> name.startsWith("/"))
                        .map(path -> path.substring(0, path.lastIndexOf('/')))
                        .collect(Collectors.toUnmodifiableSet());
    }

    /** Returns the member with this name, or null if the operation does not define it. */
    public @Nullable Member find(String name) {
        return byName.get(name.startsWith(USER_METADATA) ? USER_METADATA : name);
    }

    /** Returns whether the XML element with this path contains other elements instead of text. */
    public boolean hasChildren(String path) {
        return parents.contains(path);
    }

    /** Returns all members, sorted by name. */
    public SortedMap<String, Member> all() {
        return Collections.unmodifiableSortedMap(new TreeMap<>(byName));
    }

    Members and(Members more) {
        Map<String, Member> all = new TreeMap<>(byName);
        all.putAll(more.byName);
        return new Members(all);
    }

    Members implemented(String names) {
        return with(names, Support.IMPLEMENTED, "");
    }

    /**
     * Declares implemented Boolean members. Values are validated, so that a typo is not read as
     * false.
     */
    Members flags(String names) {
        return with(names, Support.IMPLEMENTED, "", "true", "false");
    }

    Members implementedAs(String name, String... values) {
        return with(name, Support.IMPLEMENTED, "", values);
    }

    Members ignored(String names, String reason) {
        return with(names, Support.IGNORED, reason);
    }

    /**
     * Declares a member that is accepted only with values that match the gateway's fixed behavior.
     */
    Members ignoredIf(String name, String reason, String... values) {
        return with(name, Support.IGNORED, reason, values);
    }

    /** Declares rejected members. A rejected XML element includes its descendants. */
    Members rejected(String names, String reason) {
        return with(names, Support.REJECTED, reason);
    }

    Members rejectedByParser(String names, String reason) {
        return with(names, Support.REJECTED_BY_PARSER, reason);
    }

    /**
     * Declares implemented XML elements, written as a tree: {@code Tagging(TagSet(Tag*(Key
     * Value)))}.
     */
    Members document(String tree) {
        StringBuilder names = new StringBuilder();
        String parent = "";
        String last = "";
        StringTokenizer tokens = new StringTokenizer(tree, "() \n", true);
        while (tokens.hasMoreTokens()) {
            String token = tokens.nextToken();
            if (token.equals("(")) {
                parent = last;
            } else if (token.equals(")")) {
                parent = parent.substring(0, parent.lastIndexOf('/'));
            } else if (!token.isBlank()) {
                names.append(parent).append('/').append(token).append(' ');
                last = parent + "/" + token.replace("*", "");
            }
        }
        if (!parent.isEmpty()) {
            throw new IllegalArgumentException("unbalanced parentheses in " + tree);
        }
        return implemented(names.toString());
    }

    private Members with(String names, Support support, String reason, String... values) {
        Map<String, Member> all = new TreeMap<>(byName);
        for (String name : names.strip().split("\\s+", -1)) {
            all.put(
                    name.replace("*", ""),
                    new Member(support, reason, List.of(values), name.endsWith("*")));
        }
        return new Members(all);
    }
}
