package io.cyxcloud.s3.operations.core;

import io.cyxcloud.s3.protocol.core.Addressing.Resource;
import io.cyxcloud.s3.protocol.core.Operation;
import io.cyxcloud.s3.protocol.core.Query;
import io.cyxcloud.s3.protocol.core.RequestHead;
import io.cyxcloud.s3.protocol.core.S3Error;
import io.cyxcloud.s3.protocol.core.S3Exception;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Every operation of the S3 API, and the routing of requests to them. Thread-safe.
 *
 * <p>Writes are checked against an allowlist: a query parameter or {@code x-amz-} header that the
 * operation does not define gives 501, because S3 adds operations and features under new names.
 * Reads tolerate unknown names, such as cache busters, but not known sub-resources.
 *
 * @see <a href="https://docs.aws.amazon.com/AmazonS3/latest/API/API_Operations.html">Actions</a>
 */
public final class S3Api {
    /** All operations, implemented or not, including POST Object, which no SDK models. */
    public static final List<ApiOperation> OPERATIONS =
            Stream.of(BucketApi.OPERATIONS, ObjectApi.OPERATIONS, UnimplementedApi.OPERATIONS)
                    .flatMap(List::stream)
                    .toList();

    private static final Map<String, ApiOperation> BY_NAME =
            OPERATIONS.stream()
                    .collect(Collectors.toUnmodifiableMap(ApiOperation::name, api -> api));

    /** Operations by method and path, most specific route first. */
    private static final Map<String, List<ApiOperation>> BY_TARGET =
            OPERATIONS.stream()
                    .sorted(Comparator.comparingInt(api -> -api.route().specificity()))
                    .collect(
                            Collectors.groupingBy(
                                    api -> api.route().method() + api.route().path()));

    private static final Set<String> SUBRESOURCES =
            OPERATIONS.stream()
                    .flatMap(api -> api.route().selectors().stream())
                    .filter(selector ->
                            selector.value().isEmpty() || selector.name().equals("uploadId"))
                    .map(Query.Parameter::name)
                    .collect(Collectors.toUnmodifiableSet());

    /** The query parameters and headers of all operations, named as in {@link Members}. */
    private static final Set<String> MEMBERS =
            OPERATIONS.stream()
                    .flatMap(api ->
                            Stream.concat(
                                    api.route().selectors().stream().map(p -> "?" + p.name()),
                                    api.members().all().keySet().stream()))
                    .collect(Collectors.toUnmodifiableSet());

    /** The parameters that select other operations on MinIO. */
    private static final Set<String> MINIO_READS =
            Set.of(
                    "lambdaArn",
                    "minio-inventory",
                    "qos",
                    "qos-metrics",
                    "replication-check",
                    "replication-metrics",
                    "replication-reset-status");

    private static final Set<String> METHODS = Set.of("GET", "HEAD", "PUT", "POST", "DELETE");

    private S3Api() {}

    /**
     * Finds the operation of an authenticated request and checks its query. The caller must also
     * call {@link ApiOperation#checkHeaders} and {@link ApiOperation#checkDocument}.
     *
     * @throws S3Exception NotImplemented for an operation or parameter that is not implemented or
     *     unknown; MethodNotAllowed; InvalidArgument for conflicting values
     */
    public static ApiRequest resolve(RequestHead head, Resource resource) {
        String path = resource.bucket() == null ? "/" : resource.key() == null ? "/b" : "/b/k";
        for (ApiOperation api : BY_TARGET.getOrDefault(head.method() + path, List.of())) {
            if (api.route().matches(head)) {
                Operation operation = api.handler();
                if (operation == null) {
                    throw notImplemented(api.name());
                }
                checkOperationId(api, head.query().first("x-id"));
                return ApiRequest.bind(api, operation, head);
            }
        }
        boolean mayBeNewer = head.method().equals("POST") || !head.query().parameters().isEmpty();
        throw METHODS.contains(head.method()) && mayBeNewer
                ? S3Error.NOT_IMPLEMENTED.failure()
                : S3Error.METHOD_NOT_ALLOWED.failure().withHeaders(Map.of("Allow", allowed(path)));
    }

    /** Returns the methods that a path supports without a sub-resource (RFC 9110, 15.5.6). */
    private static String allowed(String path) {
        return OPERATIONS.stream()
                .filter(api -> api.handler() != null && api.route().path().equals(path))
                .filter(api -> api.route().selectors().isEmpty())
                .map(api -> api.route().method())
                .distinct()
                .sorted()
                .collect(Collectors.joining(", "));
    }

    /**
     * Returns the operation with this SDK name.
     *
     * @throws IllegalArgumentException if there is none
     */
    public static ApiOperation named(String name) {
        ApiOperation api = BY_NAME.get(name);
        if (api == null) {
            throw new IllegalArgumentException("unknown S3 operation " + name);
        }
        return api;
    }

    /** Returns the name of the first query parameter that is a sub-resource, or null. */
    public static @Nullable String subresource(Query query) {
        for (Query.Parameter parameter : query.parameters()) {
            if (SUBRESOURCES.contains(parameter.name())) {
                return parameter.name();
            }
        }
        return null;
    }

    /**
     * Returns whether any operation is selected by this query parameter, or accepts it as a
     * parameter or in place of a header.
     */
    public static boolean hasEffect(String parameter) {
        String header = parameter.toLowerCase(Locale.ROOT);
        return MEMBERS.contains("?" + parameter)
                || MEMBERS.contains(header)
                || header.startsWith(Members.USER_METADATA);
    }

    /** Returns whether a read that ignored this query parameter would return the wrong data. */
    static boolean changesRead(ApiOperation api, String parameter) {
        return SUBRESOURCES.contains(parameter)
                || (parameter.equals("events") && !api.route().path().equals("/b/k"))
                || MINIO_READS.contains(parameter)
                || parameter.toLowerCase(Locale.ROOT).startsWith("x-minio-")
                || parameter.equals("asOf")
                || parameter.equals("x-cyx-as-of");
    }

    /** Some SDKs name the operation in {@code x-id}. HEAD on a GetObject URL must still work. */
    private static void checkOperationId(ApiOperation api, @Nullable String id) {
        if (id == null || id.equals(api.name())) {
            return;
        }
        ApiOperation named = BY_NAME.get(id);
        if (named == null || named.handler() == null) {
            throw notImplemented(id);
        }
        if (!api.route().isRead()) {
            throw Member.notImplemented("?x-id", "does not match the request, " + api.name() + ".");
        }
    }

    private static S3Exception notImplemented(String name) {
        return S3Error.NOT_IMPLEMENTED.failure("The operation " + name + " is not implemented.");
    }
}
