package io.cyxcloud.jobs.migration.core;

import com.fasterxml.jackson.databind.JsonNode;
import io.cyxcloud.s3.policy.core.Action;
import io.cyxcloud.s3.policy.core.Glob;
import io.cyxcloud.s3.policy.core.PolicyRequest;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * The Resource or NotResource of one of MinIO's statements, as patterns here without the ARN's
 * prefix.
 *
 * <p>In a user's policy, MinIO matches a bucket as {@code name/}. So {@code b/*} matches the bucket
 * {@code b}, and {@code *-logs} matches no bucket. A pattern without wildcards also matches its
 * text followed by a slash.
 *
 * @param buckets the patterns for actions on buckets
 * @param objects the patterns for actions on objects
 * @param contents the patterns for all objects in {@code buckets}
 * @param unresolved the resources with a variable that has no value here
 * @param hasExactContents false if {@code contents} is an approximation
 */
record MinioResources(
        boolean inverted,
        Set<String> buckets,
        Set<String> objects,
        Set<String> contents,
        List<String> unresolved,
        boolean hasExactContents) {
    private static final String ARN = PolicyRequest.arn("");

    /** Translates the resources. An approximation allows less, or denies more. */
    static MinioResources of(JsonNode statement, boolean allow, MinioCaller caller) {
        List<String> excluded = MinioPolicy.texts(statement.path("NotResource"));
        List<String> included = MinioPolicy.texts(statement.path("Resource"));
        boolean inverted = included.isEmpty();
        boolean widens = allow == inverted;
        List<String> given = inverted ? excluded : included;
        Set<String> buckets = new TreeSet<>();
        Set<String> objects = new TreeSet<>();
        given.stream()
                .map(text -> text.equals("*") ? ARN + "*" : text)
                .filter(text -> text.startsWith(ARN) && (widens || caller.resolves(text)))
                .map(text -> caller.resolve(text.substring(ARN.length())))
                .forEach(pattern -> {
                    bucketPatterns(pattern, caller).forEach(buckets::add);
                    objectPatterns(pattern, caller).forEach(objects::add);
                });
        Set<String> contents = new TreeSet<>();
        buckets.stream()
                .filter(pattern -> widens || isPrefix(pattern))
                .map(pattern -> pattern.endsWith("*") ? pattern : pattern + "/*")
                .forEach(contents::add);
        return new MinioResources(
                inverted,
                buckets,
                objects,
                contents,
                given.stream().filter(text -> !caller.resolves(text)).toList(),
                buckets.stream().allMatch(MinioResources::isPrefix));
    }

    Set<String> patterns(Action action) {
        if (MinioActions.isCheckedOnBucket(action)) {
            return contents;
        }
        return action.onObject() ? objects : buckets;
    }

    /** Returns whether the statement applies to an action on any resource. */
    boolean reaches(Action action) {
        return inverted || !patterns(action).isEmpty();
    }

    /** Returns whether one list of resources can serve the actions on buckets and on objects. */
    boolean canBeJoined() {
        return buckets.stream()
                .filter(MinioResources::matchesBothKinds)
                .toList()
                .equals(objects.stream().filter(MinioResources::matchesBothKinds).toList());
    }

    /** Rewrites a pattern of MinIO, whose {@code ?} matches a byte instead of a character. */
    static String bytewise(String pattern) {
        return pattern.replace("?", "${byte}");
    }

    /** Returns whether a pattern can match a bucket, or else an object. */
    static boolean canMatch(String pattern, boolean object) {
        return matchesBothKinds(pattern) || pattern.contains("/") == object;
    }

    private static boolean matchesBothKinds(String pattern) {
        return hasWildcard(pattern) && !pattern.contains("/");
    }

    private static Stream<String> bucketPatterns(String pattern, MinioCaller caller) {
        String bucket = caller.bucket();
        if (bucket != null) {
            return Stream.of(bucket).filter(new Glob(pattern)::matches);
        }
        return Stream.concat(
                        hasWildcard(pattern) ? Stream.empty() : Stream.of(pattern),
                        beforeSlash(pattern))
                .filter(name -> !name.isEmpty() && !name.contains("/"));
    }

    /** Returns patterns that match a text exactly if the given one matches it with a slash. */
    private static Stream<String> beforeSlash(String pattern) {
        if (pattern.isEmpty()) {
            return Stream.empty();
        }
        String rest = pattern.substring(0, pattern.length() - 1);
        return switch (pattern.charAt(rest.length())) {
            case '*' -> Stream.concat(Stream.of(pattern), beforeSlash(rest));
            case '/', '?' -> Stream.of(rest);
            default -> Stream.empty();
        };
    }

    private static Stream<String> objectPatterns(String pattern, MinioCaller caller) {
        String bucket = caller.bucket();
        // A bucket policy is invalid here if a resource cannot match anything in its bucket.
        if (bucket != null && !pattern.contains("*") && pattern.length() <= bucket.length() + 1) {
            return Stream.empty();
        }
        if (hasWildcard(pattern) || pattern.endsWith("/")) {
            return Stream.of(pattern);
        }
        return pattern.contains("/") ? Stream.of(pattern, pattern + "/") : Stream.empty();
    }

    /** Any other wildcard in a bucket's name could match part of a key. */
    private static boolean isPrefix(String pattern) {
        return !hasWildcard(pattern.replaceFirst("\\*+$", ""));
    }

    private static boolean hasWildcard(String pattern) {
        return pattern.contains("*") || pattern.contains("?");
    }
}
