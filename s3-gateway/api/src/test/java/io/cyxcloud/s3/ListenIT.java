package io.cyxcloud.s3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.cyxcloud.events.notification.EventType;
import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.s3.auth.core.Credential;
import io.cyxcloud.s3.notification.MemoryFeed;
import io.cyxcloud.s3.policy.core.IdentityPolicies;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.http.SdkHttpMethod;
import software.amazon.awssdk.http.SdkHttpRequest;

@Timeout(120)
class ListenIT {
    private static final String CREATED = "?events=s3:ObjectCreated:*";
    private static final String ALLOW = "{'Effect':'Allow','Action':'s3:Listen*','Resource':'*'}";

    private final MemoryFeed feed = new MemoryFeed();
    private final HttpClient http = HttpClient.newHttpClient();
    private LoopbackGateway gateway;

    @BeforeEach
    void start(@TempDir Path directory) throws IOException {
        gateway = new LoopbackGateway(directory);
        gateway.listeners().readFrom(() -> feed);
        gateway.client().createBucket(b -> b.bucket("one"));
        gateway.client().createBucket(b -> b.bucket("two"));
        gateway.addUser("tenant", "b".repeat(64)).createBucket(b -> b.bucket("own"));
        gateway.addUser("ann", "a".repeat(64));
        gateway.setAccount("ann", "root");
    }

    @AfterEach
    void stop() {
        http.shutdownNow();
        gateway.close();
    }

    @Test
    void filtersEventsAndHoldsNoRequestSlot() throws Exception {
        Iterator<String> lines = listen("CYXKEY", "/one" + CREATED + "&prefix=a&suffix=z", 200);
        put("two", "az");
        put("one", "a");
        put("one", "z");
        feed.publish(EventType.OBJECT_REMOVED_DELETE, id("one"), "one", "az", 10);
        put("one", "a/ z");
        assertThat(lines.next()).contains("\"a/ z\"", "s3:ObjectCreated:Put", "private");
        await().until(() -> gateway.requestsInFlight() == 0);
        assertThat(listen("CYXKEY", "/one" + CREATED + "&ping=1", 200).next())
                .isEqualTo("{\"Records\":null}");
        gateway.close(); // a stream that is cut off instead of ended fails to read
        assertThat(lines).toIterable().allMatch(String::isBlank);
    }

    @Test
    void showsOnlyWhatThePoliciesAllow() throws Exception {
        listen("ann", "/one" + CREATED, 403);
        listen("ann", "/" + CREATED, 403);
        listen("tenant", "/one" + CREATED, 403);
        grant(ALLOW + ",{'Effect':'Deny','Action':'s3:ListBucket','Resource':'arn:aws:s3:::two'}");
        listen("ann", "/two" + CREATED, 403);
        Iterator<String> ann = listen("ann", "/" + CREATED, 200);
        Iterator<String> tenant = listen("tenant", "/" + CREATED, 200);
        List.of("two", "own", "one").forEach(bucket -> put(bucket, "k"));
        assertThat(ann.next()).contains(":::one").doesNotContain("private");
        assertThat(tenant.next()).contains(":::own");
    }

    @Test
    void endsWithThePermissionOrTheKey() throws Exception {
        grant(ALLOW);
        var all =
                List.of(
                        listen("ann", "/one" + CREATED, 200),
                        listen("tenant", "/own" + CREATED, 200));
        gateway.setPolicies("ann", IdentityPolicies.NONE);
        gateway.credentials()
                .put(Credential.user("tenant", "new", "b".repeat(64), "tenant", "tenant"));
        put("one", "k");
        put("own", "k");
        all.forEach(lines -> assertThat(lines).toIterable().allMatch(String::isBlank));
    }

    @Test
    void deliversTheLastEventsOfADeletedBucketUnderItsPolicy() throws Exception {
        grant(ALLOW);
        String deny =
                "{'Statement':[{'Effect':'Deny','Principal':'*','Action':'s3:ListBucket','Resource':'arn:aws:s3:::two'}]}";
        gateway.client().putBucketPolicy(b -> b.bucket("two").policy(deny.replace('\'', '"')));
        var all = List.of(listen("ann", "/one" + CREATED, 200), listen("ann", "/" + CREATED, 200));
        Iterator<String> tenant = listen("tenant", "/" + CREATED, 200);

        for (String name : List.of("two", "one")) {
            BucketId id = id(name);
            gateway.client().deleteBucket(b -> b.bucket(name));
            feed.publish(EventType.OBJECT_CREATED_PUT, id, name, "last", 10);
        }
        put("own", "k");

        all.forEach(lines -> assertThat(lines.next()).contains(":::one", "last"));
        assertThat(tenant.next()).contains(":::own");
    }

    @Test
    void rejectsWhatItCannotServe() throws Exception {
        for (String event : List.of("", "s3:ObjectAccessed:*", "s3:MultipartUpload:*")) {
            listen("CYXKEY", "/one?events=" + event, 400);
        }
        listen("CYXKEY", "/absent" + CREATED, 404);
        URI url =
                LoopbackGateway.presign(
                        SdkHttpRequest.builder()
                                .method(SdkHttpMethod.GET)
                                .uri(gateway.url("/one" + CREATED))
                                .build());
        assertThat(LoopbackGateway.send(HttpRequest.newBuilder(url).build()).body())
                .contains("presigned");
    }

    private void grant(String statements) {
        String policy = "{'Version':'2012-10-17','Statement':[" + statements + "]}";
        var parsed = IdentityPolicies.NONE.withSessionPolicy(policy.replace('\'', '"'));
        gateway.setPolicies(
                "ann", new IdentityPolicies(parsed.restrictions().getFirst(), List.of()));
    }

    private BucketId id(String bucket) {
        return gateway.placement().metadata().bucket(bucket).orElseThrow().bucket();
    }

    private void put(String bucket, String key) {
        feed.publish(EventType.OBJECT_CREATED_PUT, id(bucket), bucket, key, 10);
    }

    private Iterator<String> listen(String user, String target, int status) throws Exception {
        Map<String, String> headers =
                new TreeMap<>(Map.of("host", gateway.url("/").getAuthority()));
        ProbedGateway.sign(
                "GET",
                target,
                headers,
                System.currentTimeMillis(),
                gateway.credentials().find(user).orElseThrow());
        headers.remove("host");
        HttpRequest.Builder request = HttpRequest.newBuilder(gateway.url(target));
        headers.forEach(request::header);
        var response = http.send(request.build(), BodyHandlers.ofLines());
        assertThat(response.statusCode()).isEqualTo(status);
        return response.body().iterator();
    }
}
