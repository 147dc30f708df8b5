package io.cyxcloud.infra.e2e;

import java.util.concurrent.CompletableFuture;
import software.amazon.awssdk.http.async.AsyncExecuteRequest;
import software.amazon.awssdk.http.async.SdkAsyncHttpClient;

/**
 * The AWS SDK's HTTP client, for tests that do not retry. After an error answer the SDK aborts the
 * exchange from another thread, and so closes a connection that may be the next request's by then:
 * about one in a thousand refusals fails another request. Here an abort does not reach the client;
 * an exchange that hangs ends by its read timeout.
 */
record SteadyHttpClient(SdkAsyncHttpClient client) implements SdkAsyncHttpClient {

    @Override
    public CompletableFuture<Void> execute(AsyncExecuteRequest request) {
        return client.execute(request).copy();
    }

    @Override
    public void close() {
        client.close();
    }
}
