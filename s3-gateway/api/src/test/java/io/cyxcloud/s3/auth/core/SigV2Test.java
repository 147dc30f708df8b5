package io.cyxcloud.s3.auth.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cyxcloud.s3.operations.core.ApiOperation;
import io.cyxcloud.s3.operations.core.S3Api;
import io.cyxcloud.s3.protocol.core.Addressing;
import io.cyxcloud.s3.protocol.core.Headers;
import io.cyxcloud.s3.protocol.core.Owner;
import io.cyxcloud.s3.protocol.core.Query;
import io.cyxcloud.s3.protocol.core.Regions;
import io.cyxcloud.s3.protocol.core.RequestHead;
import io.cyxcloud.s3.protocol.core.S3Error;
import io.cyxcloud.s3.protocol.core.S3Exception;
import io.cyxcloud.s3.protocol.core.UriCodec;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Verifies the examples from AWS's SigV2 documentation, and URLs that botocore 1.43 presigned. */
class SigV2Test {
    private static final String KEY = "AKIAIOSFODNN7EXAMPLE";
    private static final Credential ROOT =
            Credential.root(KEY, "wJalrXUtnFEMI/K7MDENG/bPxRfiCYEXAMPLEKEY", "owner", "owner");
    private static final Addressing HOSTS = new Addressing(List.of("s3.amazonaws.com"), List.of());
    private static final String HOST = "johnsmith.s3.amazonaws.com";
    private static final String DATE = "Tue, 27 Mar 2007 19:36:42 +0000";
    private static final long NOW = 1_175_024_202_000L;
    private static final long EXPIRES = NOW / 1000 + 60;

    /** Temporary keys have the secret "s" and the token "tok". */
    private static final Credentials KEYS =
            new Credentials() {
                @Override
                public Optional<Credential> find(String accessKey) {
                    return new RootOnly(ROOT).find(accessKey);
                }

                @Override
                public Credential temporary(String accessKey, String token, long nowMs) {
                    assertThat(token).isEqualTo("tok");
                    return Credential.root(accessKey, "s", "owner", "owner");
                }

                @Override
                public Owner owner(String ownerId) {
                    return new Owner(ownerId, ownerId);
                }
            };

    private static Authenticator.Result verify(
            long nowMs, String method, String target, String... headers) {
        List<Map.Entry<String, String>> fields = new ArrayList<>();
        for (int i = 0; i < headers.length; i += 2) {
            fields.add(Map.entry(headers[i], headers[i + 1]));
        }
        RequestHead head = RequestHead.of(method, target, Headers.of(fields));
        return new Authenticator(Regions.of("us-east-1"), true)
                .authenticate(
                        head,
                        HOSTS.resolve(head.headers().first("host"), head.path()),
                        KEYS,
                        nowMs);
    }

    private static void assertRejected(
            S3Error error, String method, String target, String... headers) {
        assertThatThrownBy(() -> verify(NOW, method, target, headers), "%s %s", method, target)
                .isInstanceOfSatisfying(
                        S3Exception.class, e -> assertThat(e.error()).as(target).isEqualTo(error));
    }

    private static String header(String stringToSign) {
        return "AWS " + KEY + ":" + SigV2.sign(ROOT, stringToSign);
    }

    /** Returns the signature parameters of a URL, given the end of its string to sign. */
    private static String presign(String method, String signed) {
        String signature = SigV2.sign(ROOT, method + "\n\n\n" + EXPIRES + "\n" + signed);
        return "AWSAccessKeyId=%s&Expires=%d&Signature=%s"
                .formatted(KEY, EXPIRES, UriCodec.encode(signature));
    }

    @Test
    void acceptsTheDocumentedExamples() {
        String get = "AWS " + KEY + ":bWq2s1WEIj+Ydj0vQ697zp+IXMU=";
        Authentication signed =
                verify(
                                NOW,
                                "GET",
                                "/photos/puppy.jpg",
                                "Host",
                                HOST,
                                "Date",
                                DATE,
                                "Authorization",
                                get)
                        .authentication();
        assertThat(((Authentication.Signed) signed).method())
                .isEqualTo(
                        new SigningMethod(
                                SigningMethod.Version.V2, SigningMethod.Location.HEADER, NOW));
        verify(NOW, "GET", "/johnsmith/photos/puppy.jpg", "Date", DATE, "Authorization", get);
        verify(
                NOW,
                "GET",
                "/?prefix=photos&max-keys=50&marker=puppy",
                "Host",
                HOST,
                "Date",
                "Tue, 27 Mar 2007 19:42:41 +0000",
                "Authorization",
                "AWS " + KEY + ":htDYFYduRNen8P9ZfE/s9SuKy0U=");
        verify(
                NOW,
                "GET",
                "/?acl",
                "Host",
                HOST,
                "Date",
                "Tue, 27 Mar 2007 19:44:46 +0000",
                "Authorization",
                "AWS " + KEY + ":c2WLPFtWHVgbEmeEG93a4cG37dM=");
    }

    @Test
    void acceptsUrlsFromBotocore() {
        String end = "&x-amz-security-token=tok&Expires=1798371904";
        String put =
                "/bkt/a%20b%2B/%C3%A9~?AWSAccessKeyId=AK&Signature=JNjvqTccRn0Mnw%2F01rOK17%2FDt18%3D"
                        + "&content-type=text%2Fplain&content-md5=abc%3D&x-amz-meta-a=b%20c&x-amz-acl=private"
                        + end;
        assertThat(verify(NOW, "PUT", put).head().query().parameters())
                .extracting(Query.Parameter::name)
                .containsExactly("content-type", "content-md5", "x-amz-meta-a", "x-amz-acl");
        verify(NOW, "PUT", put, "Content-Type", "text/plain", "X-Amz-Acl", "private");
        verify(NOW, "PUT", put.replace("~", "%7e"));
        verify(NOW, "PUT", put.substring("/bkt".length()), "Host", "bkt.s3.amazonaws.com");
        assertRejected(S3Error.SIGNATURE_DOES_NOT_MATCH, "PUT", put, "Content-Type", "text/html");
        assertRejected(S3Error.SIGNATURE_DOES_NOT_MATCH, "PUT", put, "x-amz-acl", "public-read");
        assertRejected(
                S3Error.SIGNATURE_DOES_NOT_MATCH, "PUT", put.replace("&x-amz-acl=private", ""));
        verify(
                NOW,
                "GET",
                "/bkt?list-type=2&prefix=x&encoding-type=url&AWSAccessKeyId=AK&Signature=OJsWVeym236xC4L%2FCNmGdLkiYfA%3D"
                        + end);
        verify(
                NOW,
                "GET",
                "/bkt/k?response-content-disposition=a%3B%20b%3Dc%26d&AWSAccessKeyId=AK&Signature=bswwsPLr46g9oGNlmknPZECxfc8%3D"
                        + end);
        verify(
                NOW,
                "PUT",
                "/bkt/k?uploadId=u&partNumber=1&AWSAccessKeyId=AK&Signature=ROrgD4o6FDYul4pb3E3XhWyQZpw%3D"
                        + end);
    }

    @Test
    void signsAmzDateInsteadOfDateAndJoinsRepeatedHeaders() {
        String signed = "PUT\n\n\n\nx-amz-date:" + DATE + "\nx-amz-meta-a:1,2\n/b/k";
        verify(
                NOW,
                "PUT",
                "/b/k",
                "X-Amz-Meta-A",
                " 1",
                "x-amz-meta-a",
                "2",
                "Date",
                "ignored",
                "x-amz-date",
                DATE,
                "Authorization",
                header(signed));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "Bad Date | ACCESS_DENIED",
                "'' | ACCESS_DENIED",
                "Tue, 07 Jul 1950 21:53:04 GMT | ACCESS_DENIED",
                "Tue, 07 Jul 2010 21:53:04 GMT | REQUEST_TIME_TOO_SKEWED",
                "Tue, 07 Jul 9999 21:53:04 GMT | REQUEST_TIME_TOO_SKEWED",
                "Tue, 27 Mar 2007 19:21:41 UTC | REQUEST_TIME_TOO_SKEWED",
                "20070327T195143Z | REQUEST_TIME_TOO_SKEWED"
            })
    void rejectsWrongDates(String date, S3Error error) {
        assertRejected(
                error, "GET", "/", "Date", DATE, "x-amz-date", date, "Authorization", header(""));
        assertRejected(error, "GET", "/", "Date", date, "Authorization", header(""));
    }

    @Test
    void rejectsMalformedAndExpiredSignatures() {
        String url = "/b/k?" + presign("GET", "/b/k");
        verify(EXPIRES * 1000, "GET", url);
        assertThatThrownBy(() -> verify(EXPIRES * 1000 + 1, "GET", url))
                .hasMessage("Request has expired");
        assertRejected(
                S3Error.SIGNATURE_DOES_NOT_MATCH, "GET", url.replace("Expires=", "Expires=1"));
        assertRejected(S3Error.ACCESS_DENIED, "GET", url.replace("Expires=", "Expires=x"));
        for (String field : List.of("Expires", "Signature", "AWSAccessKeyId")) {
            assertRejected(S3Error.ACCESS_DENIED, "GET", url.replace(field, "other"));
        }
        assertRejected(S3Error.INVALID_ACCESS_KEY_ID, "GET", url.replace(KEY, "other"));
        assertRejected(S3Error.INVALID_ARGUMENT, "GET", url, "Authorization", header(""));
        assertRejected(
                S3Error.INVALID_ARGUMENT, "GET", url + "&X-Amz-Algorithm=" + SigV4.ALGORITHM);
        assertRejected(
                S3Error.INVALID_ARGUMENT, "GET", "/", "Date", DATE, "Authorization", "AWS HAHAHA");
        assertRejected(S3Error.ACCESS_DENIED, "GET", "/", "Authorization", header(""));
    }

    @Test
    void noMemberOfAnyOperationCanBeAddedToAUrl() {
        Set<String> names = new TreeSet<>();
        for (ApiOperation api : S3Api.OPERATIONS) {
            api.route().selectors().forEach(selector -> names.add(selector.name()));
            api.members().all().keySet().forEach(name -> names.add(name.replace("?", "")));
        }
        names.removeIf(name -> name.startsWith("/") || StringToSignV2.UNSIGNED.contains(name));
        assertThat(names).contains("retention", "asOf", "id", "cache-control", "x-amz-copy-source");
        String url = "/b/k?" + presign("PUT", "/b/k");
        for (String name : names) {
            assertThatThrownBy(() -> verify(NOW, "PUT", url + "&" + name + "=tok"), "%s", name)
                    .isInstanceOf(S3Exception.class);
        }
        assertRejected(S3Error.SIGNATURE_DOES_NOT_MATCH, "PUT", url + "&Cache-Control=x");
        assertRejected(
                S3Error.SIGNATURE_DOES_NOT_MATCH, "PUT", url, "x-amz-copy-source", "b/secret");
        assertRejected(S3Error.ACCESS_DENIED, "PUT", url, "x-cyx-as-of", "1");
        assertRejected(S3Error.SIGNATURE_DOES_NOT_MATCH, "DELETE", url);
        verify(NOW, "PUT", url + "&cache-buster=1");
    }

    @Test
    void noSignedPartCanBeHiddenInAnother() {
        String version = presign("GET", "/b/k?response-expires=0&versionId=v");
        verify(NOW, "GET", "/b/k?versionId=v&response-expires=0&" + version);
        assertRejected(
                S3Error.INVALID_ARGUMENT,
                "GET",
                "/b/k?response-expires=0%26versionId%3Dv&" + version);
        assertRejected(
                S3Error.SIGNATURE_DOES_NOT_MATCH,
                "GET",
                "/b/k%3Facl?" + presign("GET", "/b/k?acl"));
        String headers = presign("GET", "x-amz-a:1\nx-amz-b:2\n/b/k");
        verify(NOW, "GET", "/b/k?x-amz-a=1&x-amz-b=2&" + headers);
        assertRejected(S3Error.INVALID_ARGUMENT, "GET", "/b/k?x-amz-a=1%0Ax-amz-b:2&" + headers);
        String other = presign("GET", "/b/k");
        assertRejected(S3Error.SIGNATURE_DOES_NOT_MATCH, "GET", "/b/k?" + other, "Host", HOST);
        assertRejected(
                S3Error.SIGNATURE_DOES_NOT_MATCH,
                "GET",
                "/b/k?" + other,
                "Host",
                "b.s3.amazonaws.com");
    }
}
