#!/usr/bin/env bash
# Apache Kafka 4.2.2, Java admin client.
#
# Expected: listTransactions() asks every broker, including one that has just joined.
# Behaviour: it fails with an IllegalArgumentException if the client's cached metadata is older
# than that broker. A new client succeeds.
# Output seen: "IllegalArgumentException: Unexpected key set: [BrokerKey(brokerId=OptionalInt[2])]"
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

cat >2.properties <<PROPERTIES
process.roles=broker
node.id=2
listeners=PLAINTEXT://127.0.0.1:$((port + 2))
controller.listener.names=CONTROLLER
controller.quorum.voters=1@127.0.0.1:$((port + 1))
log.dirs=$work/data2
PROPERTIES

cat >Finding.java <<'JAVA'
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;

public class Finding {
    public static void main(String[] arguments) throws Exception {
        Map<String, Object> config = Map.of("bootstrap.servers", arguments[0]);
        try (Admin admin = Admin.create(config)) {
            System.out.println("one broker: " + list(admin));
            Files.createFile(Path.of("connected"));
            while (admin.describeCluster().nodes().get().size() < 2) {
                Thread.sleep(200);
            }
            try (Admin fresh = Admin.create(config)) {
                System.out.println("two brokers, new client: " + list(fresh));
            }
            String result = list(admin);
            System.out.println("two brokers, old client: " + result);
            System.exit(result.contains("Unexpected key set") ? 0 : 1);
        }
    }

    static String list(Admin admin) throws InterruptedException {
        try {
            return admin.listTransactions().all().get().toString();
        } catch (ExecutionException e) {
            return e.getCause().toString();
        }
    }
}
JAVA

start_broker() {
  "$java" -cp 'lib/*' kafka.tools.StorageTool format -t AAAAAAAAAAAAAAAAAAAABA -c "$1.properties" >format.log 2>&1 ||
    { cat format.log; exit 1; }
  "$java" -Xmx512m -cp 'lib/*' kafka.Kafka "$1.properties" >"$1.log" 2>&1 &
  brokers+=($!)
}

start_broker 1
timeout 120 "$java" -cp 'lib/*' Finding.java "127.0.0.1:$port" 2>client.log &
client=$!
while [[ ! -e connected ]] && kill -0 "$client" 2>/dev/null; do sleep 0.2; done
start_broker 2
wait "$client" || { cat client.log; echo "The behaviour has changed."; exit 1; }
