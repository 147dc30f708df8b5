package io.cyxcloud.events.access;

/**
 * Sums over the requests of a gateway, a bucket or a user.
 *
 * @param clientErrors requests with a 4xx status
 * @param serverErrors requests with a 5xx status, or with an error after an early 200
 */
public record RequestTotals(
        long requests, long clientErrors, long serverErrors, long bytesIn, long bytesOut) {
    public static final RequestTotals ZERO = new RequestTotals(0, 0, 0, 0, 0);

    public static RequestTotals of(AccessRecord request) {
        int kind = request.status() / 100;
        boolean failedLate = kind == 2 && !request.errorCode().isEmpty();
        return new RequestTotals(
                1,
                kind == 4 ? 1 : 0,
                kind == 5 || failedLate ? 1 : 0,
                request.bytesIn(),
                request.bytesOut());
    }

    public RequestTotals plus(RequestTotals other) {
        return new RequestTotals(
                requests + other.requests,
                clientErrors + other.clientErrors,
                serverErrors + other.serverErrors,
                bytesIn + other.bytesIn,
                bytesOut + other.bytesOut);
    }
}
