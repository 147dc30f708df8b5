package io.cyxcloud.s3.notification;

import io.cyxcloud.events.notification.NotificationRule;
import io.cyxcloud.ingest.api.BodySink;
import io.cyxcloud.placement.api.Metadata;
import io.cyxcloud.s3.auth.core.Authentication;
import io.cyxcloud.s3.auth.core.SigningMethod;
import io.cyxcloud.s3.notification.core.NotificationFormatter;
import io.cyxcloud.s3.notification.core.NotificationParser;
import io.cyxcloud.s3.protocol.core.S3Error;
import io.cyxcloud.s3.request.OperationHandler;
import io.cyxcloud.s3.request.Parameters;
import io.cyxcloud.s3.request.Reply;
import io.cyxcloud.s3.request.S3Call;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Handles MinIO's ListenBucketNotification and ListenNotification, whose response has one line of
 * JSON per event. It ends when the gateway stops or the request is no longer allowed, so that the
 * client reconnects and gets the reason. It is aborted if an event would be missing.
 *
 * @param metadata not pinned, so that it reveals a recovery of the log
 */
public record ListenNotification(Listeners listeners, Metadata metadata)
        implements OperationHandler {
    /** Only a write reveals that a client is gone. */
    private static final Duration KEEP_ALIVE = Duration.ofSeconds(1);

    private static final Map<String, String> HEADERS =
            Map.of(
                    "Content-Type",
                    "text/event-stream",
                    "Cache-Control",
                    "no-cache",
                    "X-Accel-Buffering",
                    "no");

    @Override
    public Reply handle(S3Call call) {
        NotificationRule rule = NotificationParser.listenerRule(call.query());
        int pingSeconds = Math.max(1, Parameters.count(call.query(), "ping", Integer.MAX_VALUE));
        if (call.signature() instanceof Authentication.Signed signed
                && signed.method().location() != SigningMethod.Location.HEADER) {
            throw S3Error.INVALID_REQUEST.failure(
                    "Listening would outlast a presigned URL. Use an Authorization header.");
        }
        ListenerAccess access = new ListenerAccess(call);
        if (!access.refresh()) {
            throw S3Error.ACCESS_DENIED.failure();
        }
        return new Reply.Content(
                200,
                HEADERS,
                Reply.Content.UNBOUNDED,
                sink -> stream(call, rule, access, pingSeconds, sink));
    }

    private void stream(
            S3Call call,
            NotificationRule rule,
            ListenerAccess access,
            int pingSeconds,
            BodySink sink)
            throws IOException {
        String bucket = call.resource().bucket();
        Predicate<LoggedChange> filter =
                change ->
                        (bucket == null
                                        || (bucket.equals(change.origin().bucketName())
                                                && !change.type().isOfBucket()))
                                && rule.match(change.type(), change.key()) != null;
        Metadata pinned = metadata.pinned();
        try (var subscription =
                listeners.subscribe(call.isAnonymous() ? "" : call.caller().ownerId(), filter)) {
            sink.onBackpressure(() -> {
                subscription.requireComplete();
                if (listeners.isClosed()) {
                    throw S3Error.SERVICE_UNAVAILABLE.failure();
                }
            });
            long dueNs = System.nanoTime();
            for (int tick = 0; !listeners.isClosed(); ) {
                // The schedule is fixed, so that it does not reveal events that the client may not
                // see.
                if (System.nanoTime() - dueNs >= 0) {
                    write(sink, ++tick % pingSeconds == 0 ? "{\"Records\":null}\n" : " ");
                    dueNs = System.nanoTime() + KEEP_ALIVE.toNanos();
                }
                List<LoggedChange> batch =
                        subscription.next(Duration.ofNanos(dueNs - System.nanoTime()));
                if (!pinned.equals(metadata.pinned())) {
                    throw S3Error.SERVICE_UNAVAILABLE.failure("The log was recovered.");
                }
                if (!access.refresh()) {
                    return;
                }
                String lines =
                        batch.stream()
                                .flatMap(change -> access.view(change, rule).stream())
                                .map(event ->
                                        NotificationFormatter.line(event, call.backend().region()))
                                .collect(Collectors.joining());
                write(sink, lines);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("the request was interrupted");
        }
    }

    private static void write(BodySink sink, String text) throws IOException {
        sink.write(Unpooled.wrappedBuffer(text.getBytes(StandardCharsets.UTF_8)));
    }
}
