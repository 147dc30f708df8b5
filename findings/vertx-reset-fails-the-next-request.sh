#!/usr/bin/env bash
# Vert.x Core 5.1.6, HttpClient with HTTP/1.1 and keep-alive.
#
# Expected: resetting a request whose response is paused and unread affects only that request.
# Behaviour: the connection returns to the pool once the response has arrived, although its end handler has not run.
# The reset then closes the connection, and fails the request that has taken it meanwhile.
# Output seen: "first ended: false, second: HttpClosedException"
#
# Needs JDK 17 or later and Maven. Uses loopback only, and ends by itself.
set -euo pipefail

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"
java="${JAVA_HOME:+$JAVA_HOME/bin/}java"

cat >pom.xml <<'POM'
<project>
  <modelVersion>4.0.0</modelVersion>
  <groupId>finding</groupId><artifactId>finding</artifactId><version>1</version>
  <dependencies>
    <dependency><groupId>io.vertx</groupId><artifactId>vertx-core</artifactId><version>5.1.6</version></dependency>
  </dependencies>
</project>
POM
mvn -B -q org.apache.maven.plugins:maven-dependency-plugin:3.8.1:copy-dependencies -DoutputDirectory=lib >mvn.log 2>&1 ||
  { cat mvn.log; exit 1; }

cat >Finding.java <<'JAVA'
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.PoolOptions;

public class Finding {
    public static void main(String[] arguments) {
        Vertx vertx = Vertx.vertx();
        Promise<HttpServerRequest> held = Promise.promise();
        int port = vertx.createHttpServer().requestHandler(request -> {
            if (request.path().equals("/first")) {
                request.response().end("ok");
            } else {
                held.complete(request);
            }
        }).listen(0, "127.0.0.1").await().actualPort();
        var client = vertx.createHttpClient(new PoolOptions().setHttp1MaxSize(1));
        var first = client.request(HttpMethod.GET, port, "127.0.0.1", "/first").await();
        Future<HttpClientResponse> paused = first.response().map(HttpClientResponse::pause);
        first.end();
        Future<Void> end = paused.await().end();
        var second = client.request(HttpMethod.GET, port, "127.0.0.1", "/second").compose(request -> request.send());
        HttpServerRequest waiting = held.future().await();
        boolean ended = end.isComplete();
        first.reset();
        vertx.setTimer(2_000, id -> waiting.response().end("ok"));
        String outcome = second.map("succeeded").otherwise(failure -> failure.getClass().getSimpleName()).await();
        System.out.println("first ended: " + ended + ", second: " + outcome);
        System.exit(!ended && outcome.equals("HttpClosedException") ? 0 : 1);
    }
}
JAVA

timeout 120 "$java" -cp 'lib/*' Finding.java 2>client.log ||
  { cat client.log; echo "The behaviour has changed."; exit 1; }
