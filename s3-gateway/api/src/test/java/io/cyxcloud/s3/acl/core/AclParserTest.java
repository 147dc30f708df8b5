package io.cyxcloud.s3.acl.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cyxcloud.events.object.Acl;
import io.cyxcloud.events.object.Grant;
import io.cyxcloud.events.object.Permission;
import io.cyxcloud.s3.protocol.core.Headers;
import io.cyxcloud.s3.protocol.core.Owner;
import io.cyxcloud.s3.protocol.core.S3Error;
import io.cyxcloud.s3.protocol.core.S3Exception;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AclParserTest {
    private static final String ALICE = "a".repeat(64);
    private static final String BOB = "b".repeat(64);
    private static final Grant ALICES = new Grant(ALICE, Permission.FULL_CONTROL);

    private static void rejected(S3Error error, ThrowingCallable call) {
        assertThatThrownBy(call)
                .isInstanceOfSatisfying(
                        S3Exception.class, e -> assertThat(e.error()).isEqualTo(error));
    }

    private static Acl parse(String grants) {
        String document =
                "<AccessControlPolicy><Owner><ID>%s</ID></Owner><AccessControlList>%s"
                                .formatted(ALICE, grants)
                        + "</AccessControlList></AccessControlPolicy>";
        return AclParser.parse(document.getBytes(StandardCharsets.UTF_8), ALICE);
    }

    private static String grant(String grantee, String permission) {
        return "<Grant><Grantee>%s</Grantee><Permission>%s</Permission></Grant>"
                .formatted(grantee, permission);
    }

    @Test
    void aclRoundTripsThroughXml() {
        Acl list =
                new Acl(
                        ALICE,
                        List.of(
                                new Grant(Grant.ALL_USERS, Permission.READ),
                                new Grant(Grant.AUTHENTICATED_USERS, Permission.WRITE_ACP),
                                new Grant(Grant.LOG_DELIVERY, Permission.WRITE),
                                ALICES,
                                new Grant(BOB, Permission.READ_ACP)));
        String document = AclParser.document(list, id -> new Owner(id, "<name>"));
        assertThat(AclParser.parse(document.getBytes(StandardCharsets.UTF_8), ALICE))
                .isEqualTo(list);
        assertThat(document).contains("xsi:type=\"Group\"", "xsi:type=\"CanonicalUser\"");
        assertThat(parse("")).isEqualTo(new Acl(ALICE, List.of()));
    }

    @Test
    void rejectsInvalidDocuments() {
        String bob = "<ID>" + BOB + "</ID>";
        rejected(S3Error.MALFORMED_XML, () -> parse(grant(bob, "EVERYTHING")));
        rejected(S3Error.MALFORMED_XML, () -> parse(grant("", "READ")));
        rejected(S3Error.INVALID_ARGUMENT, () -> parse(grant("<ID>bob</ID>", "READ")));
        rejected(S3Error.INVALID_ARGUMENT, () -> parse(grant("<URI>http://a</URI>", "READ")));
        rejected(
                S3Error.UNRESOLVABLE_GRANT_BY_EMAIL_ADDRESS,
                () -> parse(grant("<EmailAddress>b@example.com</EmailAddress>", "READ")));
        rejected(S3Error.INVALID_REQUEST, () -> parse(grant(bob, "READ").repeat(101)));
        byte[] bobs =
                "<AccessControlPolicy><Owner>%s</Owner><AccessControlList/></AccessControlPolicy>"
                        .formatted(bob)
                        .getBytes(StandardCharsets.UTF_8);
        rejected(S3Error.ACCESS_DENIED, () -> AclParser.parse(bobs, ALICE));
    }

    @ParameterizedTest
    @CsvSource({
        "private, ''",
        "public-read, AllUsers READ",
        "public-read-write, AllUsers READ AllUsers WRITE",
        "authenticated-read, AuthenticatedUsers READ",
        "log-delivery-write, LogDelivery WRITE LogDelivery READ_ACP",
        "bucket-owner-read, BOB READ",
        "bucket-owner-full-control, BOB FULL_CONTROL"
    })
    void expandsCannedAcls(String name, String others) {
        Acl list =
                Objects.requireNonNull(
                        AclHeaders.acl(Headers.of(Map.of("x-amz-acl", name)), ALICE, BOB));
        assertThat(list.owner()).isEqualTo(ALICE);
        assertThat(list.grants()).first().isEqualTo(ALICES);
        StringBuilder rest = new StringBuilder();
        list.grants().stream()
                .skip(1)
                .forEach(grant ->
                        rest.append(' ')
                                .append(grant.grantee())
                                .append(' ')
                                .append(grant.permission()));
        assertThat(rest.toString().strip().replace(BOB, "BOB")).isEqualTo(others);
    }

    @Test
    void parsesGrantHeaders() {
        Headers headers =
                Headers.of(
                        Map.of(
                                "x-amz-grant-read",
                                "id=\"%s\", uri=http://acs.amazonaws.com/groups/global/AllUsers"
                                        .formatted(BOB)));
        assertThat(AclHeaders.acl(headers, ALICE, ALICE))
                .isEqualTo(
                        new Acl(
                                ALICE,
                                List.of(
                                        new Grant(BOB, Permission.READ),
                                        new Grant(Grant.ALL_USERS, Permission.READ))));
        assertThat(AclHeaders.acl(Headers.of(Map.of()), ALICE, ALICE)).isNull();
        rejected(
                S3Error.INVALID_REQUEST,
                () ->
                        AclHeaders.acl(
                                Headers.of(
                                        Map.of("x-amz-acl", "private", "x-amz-grant-read", "id=a")),
                                "a",
                                ALICE));
        for (String bad : List.of("id", "name=a", "id=", "uri=http://a", "emailAddress=a@b")) {
            assertThatThrownBy(() ->
                            AclHeaders.acl(
                                    Headers.of(Map.of("x-amz-grant-write", bad)), ALICE, ALICE))
                    .as(bad)
                    .isInstanceOf(S3Exception.class);
        }
    }

    @Test
    void parsesOwnershipControls() {
        for (Ownership ownership : Ownership.values()) {
            byte[] document = ownership.document().getBytes(StandardCharsets.UTF_8);
            assertThat(Ownership.parse(document)).isEqualTo(ownership);
        }
        rejected(
                S3Error.MALFORMED_XML,
                () -> Ownership.parse("<OwnershipControls/>".getBytes(StandardCharsets.UTF_8)));
    }

    @Test
    void acceptsOnlyBucketOwnerAclWhenAclsAreDisabled() {
        Headers given = Headers.of(Map.of("x-amz-acl", "bucket-owner-full-control"));
        AclHeaders.requireNone(given, true);
        AclHeaders.requireNone(given, false);
        Headers own = Headers.of(Map.of("x-amz-acl", "private"));
        AclHeaders.requireNone(own, true);
        rejected(
                S3Error.ACCESS_CONTROL_LIST_NOT_SUPPORTED,
                () -> AclHeaders.requireNone(own, false));
        for (Headers others :
                List.of(
                        Headers.of(Map.of("x-amz-acl", "public-read")),
                        Headers.of(Map.of("x-amz-grant-read", "id=a")))) {
            rejected(
                    S3Error.ACCESS_CONTROL_LIST_NOT_SUPPORTED,
                    () -> AclHeaders.requireNone(others, true));
        }
    }
}
