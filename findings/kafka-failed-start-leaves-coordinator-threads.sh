#!/usr/bin/env bash
# Apache Kafka 4.2.2, a broker embedded in another program.
#
# Expected: shutdown() ends the threads of a broker whose startup() has raised an error.
# Behaviour: if the broker never reached a controller, the threads of its group coordinator and its
# share coordinator stay. Each attempt adds more.
# Output seen:
#   "after attempt 1: 7 coordinator threads"
#   "after attempt 2: 14 coordinator threads"
#
# Needs JDK 17 or later and Maven. Uses loopback only, and ends by itself.
set -euo pipefail

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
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
process.roles=broker
node.id=1
listeners=PLAINTEXT://127.0.0.1:$port
controller.listener.names=CONTROLLER
controller.quorum.voters=2@127.0.0.1:$((port + 1))
initial.broker.registration.timeout.ms=3000
log.dirs=$work/data1
PROPERTIES

cat >Finding.java <<'JAVA'
import kafka.server.KafkaConfig;
import kafka.server.KafkaRaftServer;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.common.utils.Utils;

public class Finding {
    public static void main(String[] arguments) throws Exception {
        long first = attempt(1);
        long second = attempt(2);
        System.exit(first > 0 && second == 2 * first ? 0 : 1);
    }

    static long attempt(int number) throws Exception {
        var server = new KafkaRaftServer(KafkaConfig.fromProps(Utils.loadProps("1.properties")), Time.SYSTEM);
        try {
            server.startup();
        } catch (RuntimeException noController) {
            noController.printStackTrace();
        }
        server.shutdown();
        server.awaitShutdown();
        Thread.sleep(2_000);
        long count = Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> thread.getName().matches("(group|share)-coordinator-.*"))
                .count();
        System.out.printf("after attempt %d: %d coordinator threads%n", number, count);
        return count;
    }
}
JAVA

"$java" -cp 'lib/*' kafka.tools.StorageTool format -t AAAAAAAAAAAAAAAAAAAABA -c 1.properties >format.log 2>&1 ||
  { cat format.log; exit 1; }
timeout 120 "$java" -cp 'lib/*' Finding.java 2>broker.log ||
  { cat broker.log; echo "The behaviour has changed."; exit 1; }
