package io.cyxcloud.perf.s3;

import java.util.Map;
import java.util.Optional;

/**
 * The status and headers of a response.
 *
 * @param status the HTTP status code
 * @param headers keyed by lower-case name; the last value of a repeated header wins
 */
record HttpResponse(int status, Map<String, String> headers) {
    boolean isSuccess() {
        return status / 100 == 2;
    }

    Optional<String> header(String lowerCaseName) {
        return Optional.ofNullable(headers.get(lowerCaseName));
    }
}
