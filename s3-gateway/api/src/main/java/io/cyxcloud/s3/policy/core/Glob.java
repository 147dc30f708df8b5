package io.cyxcloud.s3.policy.core;

import java.nio.charset.StandardCharsets;
import java.util.BitSet;
import org.jspecify.annotations.Nullable;

/**
 * A wildcard pattern in which {@code *} matches any characters and {@code ?} matches one. Matching
 * takes O(pattern * text) time in the worst case. Immutable.
 */
public final class Glob {
    private static final BitSet NO_LITERALS = new BitSet(0);

    private final String pattern;
    private final BitSet literals;

    /** The same pattern with one character for each byte, if {@code ?} matches a byte. */
    private final @Nullable Glob encoded;

    public Glob(String pattern) {
        this(pattern, NO_LITERALS);
    }

    /**
     * Creates a pattern, which takes ownership of the bit set.
     *
     * @param literals the positions at which {@code *} and {@code ?} match only themselves
     */
    Glob(String pattern, BitSet literals) {
        this(pattern, literals, null);
    }

    private Glob(String pattern, BitSet literals, @Nullable Glob encoded) {
        this.pattern = pattern;
        this.literals = literals;
        this.encoded = encoded;
    }

    /** Returns this pattern with each {@code ?} matching one byte of UTF-8. */
    Glob bytewise() {
        StringBuilder bytes = new StringBuilder();
        BitSet literalBytes = new BitSet(0);
        for (int p = 0; p < pattern.length(); p = pattern.offsetByCodePoints(p, 1)) {
            literalBytes.set(bytes.length(), literals.get(p));
            bytes.append(encode(Character.toString(pattern.codePointAt(p))));
        }
        return new Glob(pattern, literals, new Glob(bytes.toString(), literalBytes));
    }

    private static String encode(String text) {
        return new String(text.getBytes(StandardCharsets.UTF_8), StandardCharsets.ISO_8859_1);
    }

    String pattern() {
        return pattern;
    }

    /** Returns the pattern between two positions; the end is exclusive. */
    Glob region(int start, int end) {
        Glob part = new Glob(pattern.substring(start, end), literals.get(start, end));
        return encoded == null ? part : part.bytewise();
    }

    public boolean matches(String text) {
        if (encoded != null) {
            return encoded.matches(encode(text));
        }
        int p = 0;
        int t = 0;
        int star = -1;
        // the text position to backtrack to when the last star consumes one more character
        int resume = 0;
        while (t < text.length()) {
            if (isWildcard(p, '*')) {
                star = p++;
                resume = t;
            } else if (isWildcard(p, '?')
                    || (p < pattern.length() && pattern.charAt(p) == text.charAt(t))) {
                p++;
                t++;
            } else if (star >= 0) {
                p = star + 1;
                t = ++resume;
            } else {
                return false;
            }
        }
        while (isWildcard(p, '*')) {
            p++;
        }
        return p == pattern.length();
    }

    /** Returns whether the pattern matches all texts with a prefix, none of them, or maybe some. */
    Match matchesAllWith(String prefix) {
        if (encoded != null) {
            return encoded.matchesAllWith(encode(prefix));
        }
        if (pattern.endsWith("*") && isWildcard(pattern.length() - 1, '*') && matches(prefix)) {
            return Match.YES;
        }
        // The first star can take the rest of the prefix.
        for (int p = 0; p < prefix.length() && !isWildcard(p, '*'); p++) {
            if (p == pattern.length()
                    || (pattern.charAt(p) != prefix.charAt(p) && !isWildcard(p, '?'))) {
                return Match.NO;
            }
        }
        return Match.UNKNOWN;
    }

    boolean hasWildcard() {
        for (int p = 0; p < pattern.length(); p++) {
            if (isWildcard(p, '*') || isWildcard(p, '?')) {
                return true;
            }
        }
        return false;
    }

    private boolean isWildcard(int position, char wildcard) {
        return position < pattern.length()
                && pattern.charAt(position) == wildcard
                && !literals.get(position);
    }
}
