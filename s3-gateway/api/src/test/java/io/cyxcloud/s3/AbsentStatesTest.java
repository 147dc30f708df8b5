package io.cyxcloud.s3;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks the responses for everything that was never set, is empty or was deleted. */
class AbsentStatesTest {
    /**
     * Rows run in order: requests, their body, and a pattern for the status with the error code or
     * the document's text. Braces list alternatives.
     */
    private static final String TABLE =
            """
            GET /plain?tagging | | 404 NoSuchTagSet
            GET /plain?cors | | 404 NoSuchCORSConfiguration
            GET /plain?lifecycle | | 404 NoSuchLifecycleConfiguration
            GET /plain?policy | | 404 NoSuchBucketPolicy
            GET /plain?website | | 404 NoSuchWebsiteConfiguration
            GET /plain?replication | | 404 ReplicationConfigurationNotFoundError
            GET /plain?object-lock | | 404 ObjectLockConfigurationNotFoundError
            GET /plain?publicAccessBlock | | 404 NoSuchPublicAccessBlockConfiguration
            GET /plain?inventory&id=a | | 404 NoSuchConfiguration
            GET /plain?inventory | | 200 false
            GET /plain?encryption | | 200 AES256.*
            GET /plain?ownershipControls | | 200 BucketOwnerEnforced
            GET /plain?policyStatus | | 200 false
            GET /plain?requestPayment | | 200 BucketOwner
            GET /plain?{versioning,logging,notification,accelerate,location} | | 200
            DELETE /plain?{tagging,cors,lifecycle,policy,website,replication} | | 204
            DELETE /plain?{encryption,publicAccessBlock,ownershipControls} | | 204
            DELETE /plain?inventory&id=a | | 404 NoSuchConfiguration
            GET /missing?{tagging,cors,policy,versioning,acl,uploads,versions} | | 404 NoSuchBucket
            PUT /plain?{tagging,cors,lifecycle,website,versioning,encryption} | | 400 M.*
            PUT /plain?policy | | 400 MalformedPolicy
            PUT /plain?cors | <CORSConfiguration/> | 400 MalformedXML
            PUT /plain?lifecycle | <LifecycleConfiguration/> | 400 MalformedXML
            PUT /plain?encryption | <ServerSideEncryptionConfiguration/> | 400 MalformedXML
            PUT /plain?ownershipControls | <OwnershipControls/> | 400 MalformedXML
            PUT /plain?website | <WebsiteConfiguration/> | 400 InvalidArgument
            PUT /plain?versioning | <VersioningConfiguration/> | 400 IllegalVersioning.*
            PUT /locked?object-lock | <ObjectLockConfiguration/> | 400 MalformedXML
            PUT /plain?notification | <NotificationConfiguration/> | 200
            PUT /plain?logging | <BucketLoggingStatus/> | 200
            PUT /plain{,/k}?tagging | <Tagging/> | 400 MalformedXML
            PUT /plain{,/k}?tagging | <Tagging><TagSet><Tag><Key>a</Key><Value/></Tag></TagSet></Tagging> | 20[04]
            GET /plain{,/k}?tagging | | 200 a
            PUT /plain{,/k}?tagging | <Tagging><TagSet/></Tagging> | 20[04]
            GET /plain?tagging | | 404 NoSuchTagSet
            GET /plain/k?tagging | | 200
            DELETE /plain/{k?tagging,missing} | | 204
            {GET,DELETE} /plain/missing?tagging | | 404 NoSuchKey
            GET /locked/missing?{acl,retention,legal-hold,annotation} | | 404 NoSuchKey
            GET /locked/k?versionId=null{,&tagging,&acl,&legal-hold} | | 404 NoSuchVersion
            GET /locked/k?versionId= | | 400 InvalidArgument
            {GET,DELETE} /plain/k?uploadId=none | | 404 NoSuchUpload
            GET /plain/k?annotation&annotationName=a | | 404 NoSuchAnnotation
            GET /plain/k?{retention,legal-hold} | | 400 InvalidRequest
            GET /locked/k?{retention,legal-hold} | | 404 NoSuchObjectLockConfiguration
            PUT /locked/k?retention | <Retention/> | 200
            PUT /locked/k?legal-hold | <LegalHold/> | 400 MalformedXML
            GET /locked/k?{retention,legal-hold} | | 404 NoSuchObjectLockConfiguration
            PUT /locked/k?legal-hold | <LegalHold><Status>OFF</Status></LegalHold> | 200
            GET /locked/k?legal-hold | | 200 OFF
            PUT /locked/k?legal-hold | <LegalHold><Status>ON</Status></LegalHold> | 200
            GET /locked/k?legal-hold | | 200 ON
            GET /locked/deleted{,?acl,?retention,?legal-hold} | | 404 NoSuchKey
            {GET,DELETE} /locked/deleted?tagging | | 405 MethodNotAllowed
            PUT /locked/deleted?tagging | <Tagging><TagSet/></Tagging> | 405 MethodNotAllowed
            PUT /locked/deleted?retention | <Retention/> | 405 MethodNotAllowed
            GET /locked/deleted?versionId=MARKER{,&tagging,&acl} | | 405 MethodNotAllowed
            GET /locked/deleted?versionId=MARKER&{retention,legal-hold} | | 405 MethodNotAllowed
            """;

    @Test
    void absentAndEmptyStates(@TempDir Path directory) throws IOException {
        try (LoopbackGateway gateway = new LoopbackGateway(directory)) {
            RawHttp http = new RawHttp(gateway);
            http.signed("PUT /locked", "", "x-amz-bucket-object-lock-enabled: true");
            Stream.of("/plain", "/plain/k", "/locked/k")
                    .forEach(path -> http.signed("PUT " + path, ""));
            String marker =
                    String.valueOf(
                            http.signed("DELETE /locked/deleted", "")
                                    .headers()
                                    .get("x-amz-version-id"));
            List<String> problems = new ArrayList<>();
            for (String row : TABLE.replace("MARKER", marker).lines().toList()) {
                String[] cells = row.split(" ?\\| ?", -1);
                String[] parts = (cells[0] + "{}").split("[{}]", -1);
                for (String alternative : parts[1].split(",", -1)) {
                    String line = parts[0] + alternative + parts[2];
                    RawHttp.Response response = http.signed(line, cells[1]);
                    String text =
                            response.status() < 400
                                    ? response.body().replaceAll("<[^>]*>|\n", "")
                                    : response.error().get("Code");
                    String actual = (response.status() + " " + text).strip();
                    if (!actual.matches(cells[2])) {
                        problems.add(line + " gave " + actual + ", not " + cells[2]);
                    }
                }
            }
            assertThat(problems).isEmpty();
        }
    }
}
