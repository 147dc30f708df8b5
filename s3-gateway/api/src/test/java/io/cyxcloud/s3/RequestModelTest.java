package io.cyxcloud.s3;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.s3.ProbedGateway.Outcome;
import io.cyxcloud.s3.SdkModel.SdkOperation;
import io.cyxcloud.s3.operations.core.ApiOperation;
import io.cyxcloud.s3.operations.core.Member;
import io.cyxcloud.s3.operations.core.Member.Support;
import io.cyxcloud.s3.operations.core.S3Api;
import io.cyxcloud.s3.protocol.core.HttpDate;
import io.cyxcloud.s3.protocol.core.Query;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * No request runs as another operation, and no member is dropped behind a 2xx. The SDK's model
 * checks that the gateway's table is complete; requests to the dispatcher check that it is true.
 * When an SDK update breaks this test, classify the new members in {@code core.api}.
 */
class RequestModelTest {
    private static final List<SdkOperation> SDK = SdkModel.operations();
    private static final List<ApiOperation> IMPLEMENTED =
            S3Api.OPERATIONS.stream().filter(api -> api.handler() != null).toList();

    /** POST Object and MinIO's extensions are in no SDK. */
    private static final Set<String> BEYOND_SDK =
            Set.of("POST Object", "ListenBucketNotification", "ListenNotification");

    /** SigV4Test covers these; a probe cannot change them and still be signed. */
    private static final Set<String> SIGNATURE_HEADERS =
            Set.of("x-amz-date", "x-amz-content-sha256", "x-amz-security-token");

    private static final String ANY = "probe";

    private final List<String> problems = new ArrayList<>();
    private ProbedGateway gateway;

    @BeforeEach
    void start(@TempDir Path directory) {
        gateway = new ProbedGateway(directory.resolve("kek"));
    }

    @AfterEach
    void foundNoProblems() {
        assertThat(problems).withFailMessage(() -> String.join("\n", problems)).isEmpty();
    }

    @Test
    void theTableHasEveryOperationOfTheSdkWithItsRoute() {
        List<String> names = new ArrayList<>(BEYOND_SDK);
        SDK.forEach(operation -> names.add(operation.name()));
        assertThat(S3Api.OPERATIONS)
                .extracting(ApiOperation::name)
                .containsExactlyInAnyOrderElementsOf(names);
        for (SdkOperation sdk : SDK) {
            var route = S3Api.named(sdk.name()).route();
            List<String> subresources =
                    Query.parse(sdk.uri().replaceFirst("[^?]*\\??", "")).parameters().stream()
                            .filter(parameter -> parameter.value().isEmpty())
                            .map(Query.Parameter::name)
                            .toList();
            assertThat(route.method()).as(sdk.name()).isEqualTo(sdk.method());
            assertThat(route.path().equals("/b/k"))
                    .as(sdk.name())
                    .isEqualTo(sdk.uri().contains("Key"));
            assertThat(
                            route.selectors().stream()
                                    .filter(s -> s.value().isEmpty())
                                    .map(Query.Parameter::name))
                    .as(sdk.name())
                    .isEqualTo(subresources);
        }
    }

    @Test
    void everyMemberOfTheSdkIsImplementedRejectedOrIgnoredWithAReason() {
        int count = 0;
        for (SdkOperation sdk : SDK) {
            ApiOperation api = S3Api.named(sdk.name());
            for (String name : api.handler() == null ? Set.<String>of() : sdk.members().keySet()) {
                count++;
                // The HTTP server consumes Content-Length.
                if (!name.equals("content-length") && classified(api, name) == null) {
                    problems.add(sdk.name() + " does not classify " + name);
                }
            }
        }
        assertThat(count).as("members found by reflection").isGreaterThan(600);
    }

    private static @Nullable Member classified(ApiOperation api, String name) {
        Member member = api.members().find(name);
        if (member != null || name.lastIndexOf('/') <= 0) {
            return member;
        }
        Member ancestor = classified(api, name.substring(0, name.lastIndexOf('/')));
        return ancestor != null && isRejected(ancestor) ? ancestor : null;
    }

    @Test
    void unimplementedOperationsAreRejectedByName() {
        for (ApiOperation api : S3Api.OPERATIONS) {
            if (api.handler() == null) {
                expectRejected(api, ValidRequests.of(api), 501, api.name());
            }
        }
    }

    @Test
    void validRequestsSucceedReproducibly() {
        for (ApiOperation api : IMPLEMENTED) {
            Outcome first = gateway.probe(ValidRequests.of(api));
            boolean unsetSetting =
                    api.route().isRead()
                            && api.route().path().equals("/b")
                            && first.status() == 404;
            expect(
                    api,
                    ValidRequests.of(api),
                    again -> again.equals(first) && (again.succeeded() || unsetSetting));
        }
    }

    @Test
    void rejectedMembersFailAndChangeNothing() {
        forEachMember((api, valid, name, member) -> {
            if (member.support() == Support.REJECTED) {
                expectRejected(api, valid.with(name, "1"), 501, name.replace("?", ""));
            } else if (member.support() == Support.REJECTED_BY_PARSER) {
                expectRejected(api, valid.with(name, ""), 400, "");
            } else if (!member.values().isEmpty()) {
                int status = member.support() == Support.IGNORED ? 501 : 400;
                expectRejected(api, valid.with(name, ANY), status, name.replace("?", ""));
            }
        });
    }

    @Test
    void ignoredMembersHaveNoEffect() {
        forEachMember((api, valid, name, member) -> {
            if (member.support() == Support.IGNORED) {
                Outcome without = gateway.probe(valid);
                for (String value : member.values().isEmpty() ? List.of(ANY) : member.values()) {
                    expect(api, valid.with(name, value), without::equals);
                }
            }
        });
    }

    /** A handler that drops a member behaves as if it had not been sent. */
    @Test
    void implementedMembersHaveAnEffect() {
        forEachMember((api, valid, name, member) -> {
            boolean hasValue =
                    !api.members().hasChildren(name) && !"".equals(valid.fields().get(name));
            // This is the default format of log keys, so its presence changes nothing.
            if (member.support() == Support.IMPLEMENTED
                    && hasValue
                    && !name.endsWith("/SimplePrefix")) {
                Probe base = name.equals("if-range") ? valid.with("range", "bytes=1-") : valid;
                Outcome without = gateway.probe(base);
                expect(
                        api,
                        base.with(name, effectiveValue(name, member)),
                        outcome -> !outcome.equals(without));
            }
        });
    }

    private static String effectiveValue(String name, Member member) {
        return switch (name.replace("x-amz-copy-source-if", "if")) {
            case "if-none-match" -> "*";
            case "if-modified-since" -> HttpDate.format(ProbedGateway.NOW_MS);
            case "if-unmodified-since" -> HttpDate.format(0);
            case "range" -> "bytes=1-";
            // "true" has an effect only with a KMS key, which EncryptionIT covers.
            case "x-amz-server-side-encryption-bucket-key-enabled" -> ANY;
            default -> member.values().isEmpty() ? ANY : member.values().getFirst();
        };
    }

    @Test
    void headersWorkTheSameInTheQueryString() {
        forEachMember((api, valid, name, member) -> {
            if (Character.isLetter(name.charAt(0)) && !valid.fields().containsKey(name)) {
                String value = effectiveValue(name, member);
                Outcome asHeader = gateway.probe(valid.with(name, value));
                expect(api, valid.with("?" + name, value), asHeader::equals);
                expect(
                        api,
                        valid.with("?" + name.toUpperCase(Locale.ROOT), value),
                        asHeader::equals);
            }
        });
    }

    @Test
    void documentsRejectUnknownElementsRepeatedElementsAndStrayText() {
        forEachMember((api, valid, name, member) -> {
            if (name.startsWith("/") && member.support() == Support.IMPLEMENTED) {
                Probe present =
                        member.values().isEmpty()
                                ? valid
                                : valid.with(name, member.values().getFirst());
                expectRejected(api, present.withChild(name, "Future"), 400, name + "/Future");
                if (!member.repeatable() && name.lastIndexOf('/') > 0) {
                    expectRejected(api, present.withTwice(name), 400, "only once");
                }
                if (api.members().hasChildren(name)) {
                    expectRejected(api, valid.with(name, ANY), 400, "not text");
                }
            }
        });
    }

    @Test
    void writesRejectUnknownNamesAndReadsTolerateThem() {
        for (ApiOperation api : IMPLEMENTED) {
            Probe valid = ValidRequests.of(api);
            Outcome plain = gateway.probe(valid);
            for (String name :
                    List.of("?future", "?_", "?x-amz-future", "x-amz-future", "x-cyx-future")) {
                if (api.route().isRead()) {
                    expect(api, valid.with(name, "1"), plain::equals);
                } else {
                    expectRejected(api, valid.with(name, "1"), 501, name.replace("?", ""));
                }
            }
            for (String name :
                    List.of("x-minio-extract", "?x-minio-source-mtime", "?replication-metrics")) {
                expectRejected(api, valid.with(name, "1"), 501, name.replace("?", ""));
            }
            expect(api, valid.with("x-proxy-trace", "1").with("?x-id", api.name()), plain::equals);
            expectRejected(api, valid.with("?x-id", "FutureOperation"), 501, "FutureOperation");
        }
    }

    /** Any sub-resource added to any request selects exactly one operation, or fails with 501. */
    @Test
    void noSubresourceIsDropped() {
        List<String> subresources =
                S3Api.OPERATIONS.stream()
                        .flatMap(api -> api.route().selectors().stream())
                        .filter(selector -> selector.value().isEmpty())
                        .map(selector -> "?" + selector.name())
                        .distinct()
                        .toList();
        for (ApiOperation api : IMPLEMENTED) {
            for (String name : subresources) {
                Probe request = ValidRequests.of(api).with(name, "");
                boolean plain =
                        api.route().selectors().isEmpty() || api.name().equals("ListObjectsV2");
                boolean valid =
                        api.members().find(name) != null
                                || (plain
                                        && IMPLEMENTED.stream()
                                                .filter(other ->
                                                        other.route()
                                                                .method()
                                                                .equals(api.route().method()))
                                                .filter(other ->
                                                        other.route()
                                                                .path()
                                                                .equals(api.route().path()))
                                                .anyMatch(other ->
                                                        other.members().find(name) != null));
                if (!valid) {
                    expectRejected(api, request, 501, "");
                }
            }
        }
    }

    @Test
    void conditionsThatAnOperationDoesNotEvaluateAreRejected() {
        for (ApiOperation api : IMPLEMENTED) {
            List<String> names =
                    new ArrayList<>(
                            List.of("if-match", "if-unmodified-since", "x-cyx-as-of", "?asOf"));
            if (!api.route().isRead()) {
                names.addAll(
                        List.of("if-none-match", "if-modified-since", "content-range", "range"));
            }
            for (String name : names) {
                if (api.members().find(name) == null) {
                    expectRejected(
                            api, ValidRequests.of(api).with(name, "1"), 501, name.replace("?", ""));
                }
            }
        }
    }

    private interface MemberCheck {
        void run(ApiOperation api, Probe valid, String name, Member member);
    }

    private static void forEachMember(MemberCheck check) {
        for (ApiOperation api : IMPLEMENTED) {
            for (Map.Entry<String, Member> member : api.members().all().entrySet()) {
                String name = member.getKey();
                if (!name.startsWith("?X-Amz-") && !SIGNATURE_HEADERS.contains(name)) {
                    check.run(api, ValidRequests.of(api), name, member.getValue());
                }
            }
        }
    }

    private static boolean isRejected(Member member) {
        return member.support() == Support.REJECTED
                || member.support() == Support.REJECTED_BY_PARSER;
    }

    private void expectRejected(ApiOperation api, Probe request, int status, String message) {
        expect(
                api,
                request,
                outcome ->
                        outcome.status() == status
                                && outcome.response().contains(message)
                                && outcome.changes().isEmpty());
    }

    private void expect(ApiOperation api, Probe request, Predicate<Outcome> expected) {
        Outcome outcome = gateway.probe(request);
        if (!expected.test(outcome)) {
            problems.add(api.name() + ": " + request + " gave " + outcome);
        }
    }
}
