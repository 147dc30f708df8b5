package io.cyxcloud.jobs.copy;

import io.cyxcloud.jobs.s3client.http.RawS3Client;
import io.cyxcloud.s3.protocol.core.ChecksumAlgorithm;
import io.cyxcloud.s3.protocol.core.Headers;
import io.cyxcloud.s3.protocol.core.Preconditions;
import java.net.ProtocolException;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A store's response to the write of a version or a part.
 *
 * @param id the version id; null if the response has none
 * @param etag without quotes; empty for a delete marker
 * @param checksums by header name
 */
public record Written(@Nullable String id, String etag, Map<String, String> checksums) {
    static Written of(Headers response) {
        return new Written(
                response.first("x-amz-version-id"),
                Preconditions.unquote(Objects.toString(response.first("etag"), "")),
                VersionReader.checksums(response));
    }

    static Written of(RawS3Client.Document response) throws ProtocolException {
        Map<String, String> checksums = new TreeMap<>();
        for (ChecksumAlgorithm algorithm : ChecksumAlgorithm.values()) {
            checksums.compute(
                    algorithm.header(), (_, _) -> response.root().childText(algorithm.element()));
        }
        return new Written(
                response.headers().first("x-amz-version-id"),
                Preconditions.unquote(response.required("ETag")),
                checksums);
    }
}
