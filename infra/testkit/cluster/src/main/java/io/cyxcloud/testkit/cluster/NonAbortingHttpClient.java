package io.cyxcloud.testkit.cluster;

import java.util.concurrent.CompletableFuture;
import software.amazon.awssdk.http.async.AsyncExecuteRequest;
import software.amazon.awssdk.http.async.SdkAsyncHttpClient;

/**
 * Wraps the AWS SDK's HTTP client for tests that do not retry. After an error response, the SDK
 * aborts the exchange from another thread, which can close a connection that the next request is
 * already using. About one rejection in a thousand then fails an unrelated request. This wrapper
 * ignores aborts; a hung exchange ends with its read timeout.
 */
record NonAbortingHttpClient(SdkAsyncHttpClient client) implements SdkAsyncHttpClient {

    @Override
    public CompletableFuture<Void> execute(AsyncExecuteRequest request) {
        return client.execute(request).copy();
    }

    @Override
    public void close() {
        client.close();
    }
}
