package io.cyxcloud.s3.policy.core;

/**
 * A wildcard pattern in which {@code *} matches any characters and {@code ?} matches one. Matching
 * takes O(pattern * text) time in the worst case.
 */
record Glob(String pattern) {
    boolean matches(String text) {
        int p = 0;
        int t = 0;
        int star = -1;
        // the text position to backtrack to when the last star consumes one more character
        int resume = 0;
        while (t < text.length()) {
            char requested = p < pattern.length() ? pattern.charAt(p) : 0;
            boolean inPattern = p < pattern.length();
            if (inPattern && requested == '*') {
                star = p++;
                resume = t;
            } else if (inPattern && (requested == '?' || requested == text.charAt(t))) {
                p++;
                t++;
            } else if (star >= 0) {
                p = star + 1;
                t = ++resume;
            } else {
                return false;
            }
        }
        while (p < pattern.length() && pattern.charAt(p) == '*') {
            p++;
        }
        return p == pattern.length();
    }

    boolean hasWildcard() {
        return pattern.indexOf('*') >= 0 || pattern.indexOf('?') >= 0;
    }
}
