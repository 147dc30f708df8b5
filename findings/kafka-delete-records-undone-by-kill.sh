#!/usr/bin/env bash
# Apache Kafka 4.2.2, one broker that syncs every append (log.flush.interval.messages=1).
#
# Expected: records whose deletion Admin.deleteRecords has acknowledged stay deleted.
# Behaviour: the new log start offset is only in memory until a periodic task writes it
# (log.flush.start.offset.checkpoint.interval.ms, one minute). If the broker is killed before that,
# the partition starts at its first segment again, and consumers can read the deleted records.
# Output seen: "first offset: 8 after the deletion, 0 after the restart"
#
# Needs JDK 17 or later and Maven. Uses loopback only, and ends by itself.
set -euo pipefail

work=$(mktemp -d)
broker=""
trap '[[ -z $broker ]] || { kill -9 "$broker"; wait "$broker" 2>/dev/null || true; }; rm -rf "$work"' EXIT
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

cat >broker.properties <<PROPERTIES
process.roles=broker,controller
node.id=1
listeners=PLAINTEXT://127.0.0.1:$port,CONTROLLER://127.0.0.1:$((port + 1))
controller.listener.names=CONTROLLER
controller.quorum.voters=1@127.0.0.1:$((port + 1))
log.dirs=$work/data
log.flush.interval.messages=1
PROPERTIES

cat >Finding.java <<'JAVA'
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringSerializer;

public class Finding {
    public static void main(String[] arguments) throws Exception {
        Map<String, Object> config = Map.of("bootstrap.servers", arguments[0]);
        TopicPartition partition = new TopicPartition("topic", 0);
        try (Admin admin = Admin.create(config)) {
            if (arguments[1].equals("delete")) {
                admin.createTopics(List.of(new NewTopic("topic", 1, (short) 1))).all().get();
                try (var producer = new KafkaProducer<>(config, new StringSerializer(), new StringSerializer())) {
                    for (int i = 0; i < 10; i++) {
                        producer.send(new ProducerRecord<>("topic", "record " + i)).get();
                    }
                }
                admin.deleteRecords(Map.of(partition, RecordsToDelete.beforeOffset(8))).all().get();
            }
            var first = admin.listOffsets(Map.of(partition, OffsetSpec.earliest())).partitionResult(partition);
            System.out.println(first.get().offset());
        }
    }
}
JAVA

"$java" -cp 'lib/*' kafka.tools.StorageTool format -t AAAAAAAAAAAAAAAAAAAABA -c broker.properties >format.log 2>&1 ||
  { cat format.log; exit 1; }
start_broker() {
  "$java" -Xmx512m -cp 'lib/*' kafka.Kafka broker.properties >>broker.log 2>&1 &
  broker=$!
}
client() { timeout 120 "$java" -cp 'lib/*' Finding.java "127.0.0.1:$port" "$1" 2>client.log || { cat client.log >&2; exit 1; }; }

start_broker
before=$(client delete)
kill -9 "$broker"
wait "$broker" 2>/dev/null || true
start_broker
after=$(client read)
echo "first offset: $before after the deletion, $after after the restart"
[[ $before == 8 && $after == 0 ]] || { echo "The behaviour has changed."; exit 1; }
