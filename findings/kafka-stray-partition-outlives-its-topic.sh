#!/usr/bin/env bash
# Apache Kafka 4.2.2, KRaft mode.
#
# Expected: a broker that was down when a topic was deleted removes its replica after it starts.
# Behaviour: it renames the directory to *-stray and keeps the records, also after another restart.
# describeLogDirs does not list it. A topic that is deleted while the broker runs is removed.
# Output seen: "after 2 starts: [missed-0.<id>-stray], with the record: true, reported: []"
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
log.initial.task.delay.ms=0
log.retention.check.interval.ms=500
log.segment.delete.delay.ms=500
PROPERTIES

cat >Finding.java <<'JAVA'
import java.io.File;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;

public class Finding {
    public static void main(String[] arguments) throws Exception {
        Map<String, Object> config = Map.of("bootstrap.servers", arguments[0]);
        try (Admin admin = Admin.create(config)) {
            switch (arguments[1]) {
                case "write" -> write(admin, config, "missed");
                case "delete" -> admin.deleteTopics(List.of("missed")).all().get();
                default -> {
                    // The control shows that the broker's deletion task has run.
                    write(admin, config, "control");
                    admin.deleteTopics(List.of("control")).all().get();
                    while (!directories("control").isEmpty()) {
                        Thread.sleep(200);
                    }
                    List<String> left = directories("missed");
                    Path segment = Path.of("data2", left.get(0), "%020d.log".formatted(0));
                    boolean kept = Files.readString(segment, StandardCharsets.ISO_8859_1).contains("payload");
                    var reported = admin.describeLogDirs(List.of(2)).allDescriptions().get().get(2)
                            .values().iterator().next().replicaInfos().keySet();
                    System.out.printf("after %s starts: %s, with the record: %s, reported: %s%n",
                            arguments[1], left, kept, reported);
                    System.exit(kept && left.get(0).endsWith("-stray") && reported.isEmpty() ? 0 : 1);
                }
            }
        }
    }

    static void write(Admin admin, Map<String, Object> config, String topic) throws Exception {
        while (admin.describeCluster().nodes().get().size() < 2) {
            Thread.sleep(200);
        }
        admin.createTopics(List.of(new NewTopic(topic, Map.of(0, List.of(2, 1))))).all().get();
        try (var producer = new KafkaProducer<>(config, new StringSerializer(), new StringSerializer())) {
            producer.send(new ProducerRecord<>(topic, "payload")).get();
        }
    }

    static List<String> directories(String topic) {
        return Stream.of(new File("data2").list()).filter(name -> name.startsWith(topic)).toList();
    }
}
JAVA

start_broker() {
  "$java" -Xmx512m -cp 'lib/*' kafka.Kafka "$1.properties" >>"$1.log" 2>&1 &
  brokers[$1]=$!
}

stop_second() {
  kill "${brokers[2]}"
  wait "${brokers[2]}" || true
  unset 'brokers[2]'
}

step() {
  timeout 120 "$java" -cp 'lib/*' Finding.java "127.0.0.1:$port" "$1" 2>client.log ||
    { cat client.log; echo "The behaviour has changed."; exit 1; }
}

for id in 1 2; do
  "$java" -cp 'lib/*' kafka.tools.StorageTool format -t AAAAAAAAAAAAAAAAAAAABA -c "$id.properties" >format.log 2>&1 ||
    { cat format.log; exit 1; }
  start_broker "$id"
done
step write
stop_second
step delete
for starts in 1 2; do
  start_broker 2
  step "$starts"
  stop_second
done
