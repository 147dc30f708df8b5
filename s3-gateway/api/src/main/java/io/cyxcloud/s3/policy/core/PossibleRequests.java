package io.cyxcloud.s3.policy.core;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Determines whether a request can be allowed before its name and headers are chosen, by trying the
 * names that the policies describe. The result selects what a user is offered, and must never
 * authorize anything. Thread-safe.
 */
public final class PossibleRequests {
    /** Bounds the evaluations. With more names to try, a request counts as possible. */
    private static final int SAMPLES_MAX = 64;

    private PossibleRequests() {}

    /**
     * Returns whether a request can be allowed. A resource that ends with {@code *} stands for some
     * key with that prefix, and one that ends with a slash for some key directly in that directory.
     */
    public static boolean mayAllow(BucketAccess access, boolean inAccount, PolicyRequest request) {
        String resource = request.resource();
        Set<String> samples = new LinkedHashSet<>(List.of(resource));
        boolean anyDepth = resource.endsWith("*");
        if (anyDepth || resource.endsWith("/")) {
            String prefix = anyDepth ? resource.substring(0, resource.length() - 1) : resource;
            samples(access.policy(), request, prefix, anyDepth).forEach(samples::add);
        }
        return samples.size() > SAMPLES_MAX
                || samples.stream()
                        .anyMatch(one -> access.decide(inAccount, on(one, request)).allows());
    }

    /** Returns names, or patterns of names, of new buckets on which a request can be allowed. */
    public static Stream<String> bucketNames(PolicyRequest request) {
        String prefix = PolicyRequest.arn("");
        return samples(null, request, prefix, false)
                .filter(one -> BucketAccess.decideWithoutBucket(on(one, request)).allows())
                .map(one -> one.substring(prefix.length()));
    }

    /** A pattern matches its own text, so its end completes a prefix to a name that it covers. */
    private static Stream<String> samples(
            @Nullable BucketPolicy policy, PolicyRequest request, String prefix, boolean anyDepth) {
        Stream<String> ends =
                Sharing.resources(
                                policy,
                                request.requester(),
                                request.values(),
                                one -> one.matchesAction(request.action()))
                        .filter(glob -> glob.matchesAllWith(prefix) == Match.UNKNOWN)
                        .map(Glob::pattern)
                        .flatMap(pattern ->
                                Stream.of(
                                        pattern.substring(
                                                Math.min(
                                                        prefix.length(),
                                                        (pattern + "*").indexOf('*'))),
                                        pattern.substring(pattern.lastIndexOf('/') + 1)));
        return Stream.concat(Stream.of("*"), ends)
                .filter(end -> anyDepth || !end.contains("/"))
                .distinct()
                .map(prefix::concat);
    }

    private static PolicyRequest on(String resource, PolicyRequest request) {
        var values = new Sharing.AnyRequest(request.values(), true);
        return new PolicyRequest(request.requester(), request.action(), resource, values, true);
    }
}
