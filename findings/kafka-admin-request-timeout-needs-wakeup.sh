#!/usr/bin/env bash
# Apache Kafka 4.2.2, Java admin client.
#
# Expected: after request.timeout.ms without a response, the client drops the connection and retries.
# Behaviour: an otherwise idle client keeps the connection until default.api.timeout.ms, and then
# fails the call without a retry. Other work, such as a metadata refresh, makes the timeout apply.
# Output seen, halfway through a call to a paused broker (request timeout 2 s, call timeout 20 s):
#   "metadata.max.age.ms=300000: connection dropped: false"
#   "metadata.max.age.ms=1000: connection dropped: true"
#
# Needs JDK 17 or later and Maven. Uses loopback only, and ends by itself.
set -euo pipefail

work=$(mktemp -d)
brokers=()
trap '{ kill -9 "${brokers[@]}"; wait; } 2>/dev/null || true; rm -rf "$work"' EXIT
cd "$work"
java="${JAVA_HOME:+$JAVA_HOME/bin/}java"
port=$((20000 + RANDOM % 10000))

cat >pom.xml <<'POM'
<project>
  <modelVersion>4.0.0</modelVersion>
  <groupId>finding</groupId><artifactId>finding</artifactId><version>1</version>
  <dependencies>
    <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka_2.13</artifactId><version>4.2.2</version></dependency>
  </dependencies>
</project>
POM
mvn -B -q org.apache.maven.plugins:maven-dependency-plugin:3.8.1:copy-dependencies -DoutputDirectory=lib >mvn.log 2>&1 ||
  { cat mvn.log; exit 1; }

cat >1.properties <<PROPERTIES
process.roles=broker,controller
node.id=1
listeners=PLAINTEXT://127.0.0.1:$port,CONTROLLER://127.0.0.1:$((port + 1))
controller.listener.names=CONTROLLER
controller.quorum.voters=1@127.0.0.1:$((port + 1))
log.dirs=$work/data1
PROPERTIES

cat >Finding.java <<'JAVA'
import java.time.Duration;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;

public class Finding {
    public static void main(String[] arguments) throws Exception {
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", arguments[0]))) {
            admin.listTopics().names().get();
        }
        boolean idle = drops(arguments[0], arguments[1], 300_000);
        boolean refreshing = drops(arguments[0], arguments[1], 1_000);
        System.exit(!idle && refreshing ? 0 : 1);
    }

    static boolean drops(String broker, String pid, int ageMs) throws Exception {
        Admin admin = Admin.create(Map.of("bootstrap.servers", broker, "metadata.max.age.ms", ageMs,
                "request.timeout.ms", 2_000, "default.api.timeout.ms", 20_000));
        admin.listTopics().names().get();
        double before = closedCount(admin);
        new ProcessBuilder("sh", "-c", "kill -STOP " + pid).start().waitFor();
        admin.listTopics();
        Thread.sleep(10_000);
        boolean dropped = closedCount(admin) > before;
        new ProcessBuilder("sh", "-c", "kill -CONT " + pid).start().waitFor();
        admin.close(Duration.ZERO);
        System.out.printf("metadata.max.age.ms=%d: connection dropped: %s%n", ageMs, dropped);
        return dropped;
    }

    static double closedCount(Admin admin) {
        return admin.metrics().values().stream()
                .filter(metric -> metric.metricName().name().equals("connection-close-total"))
                .mapToDouble(metric -> (double) metric.metricValue())
                .sum();
    }
}
JAVA

"$java" -cp 'lib/*' kafka.tools.StorageTool format -t AAAAAAAAAAAAAAAAAAAABA -c 1.properties >format.log 2>&1 ||
  { cat format.log; exit 1; }
"$java" -Xmx512m -cp 'lib/*' kafka.Kafka 1.properties >1.log 2>&1 &
brokers+=($!)
timeout 120 "$java" -cp 'lib/*' Finding.java "127.0.0.1:$port" "${brokers[0]}" 2>client.log ||
  { cat client.log; echo "The behaviour has changed."; exit 1; }
