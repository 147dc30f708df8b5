#!/usr/bin/env bash
# Apache Kafka 4.2.2, Java consumer (classic protocol, manual assignment).
#
# Expected: after an assigned topic is deleted, the consumer retries at the pace of
# retry.backoff.ms (100 ms) and retry.backoff.max.ms (1 s): at most a few dozen requests in 5 s.
# Behaviour: it repeats its fetch without any backoff, and logs a warning for each response.
# Output seen: "requests in 5 s: 14 while idle, 16678 after the deletion"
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
auto.create.topics.enable=false
PROPERTIES

cat >Finding.java <<'JAVA'
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

public class Finding {
    public static void main(String[] arguments) throws Exception {
        Map<String, Object> config = Map.of("bootstrap.servers", arguments[0]);
        try (Admin admin = Admin.create(config);
                var consumer = new KafkaConsumer<>(config, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
            admin.createTopics(List.of(new NewTopic("topic", 1, (short) 1))).all().get();
            consumer.assign(List.of(new TopicPartition("topic", 0)));
            long idle = requestsInFiveSeconds(consumer);
            admin.deleteTopics(List.of("topic")).all().get();
            long deleted = requestsInFiveSeconds(consumer);
            System.out.println("requests in 5 s: " + idle + " while idle, " + deleted + " after the deletion");
            System.exit(idle < 100 && deleted > 500 ? 0 : 1);
        }
    }

    static long requestsInFiveSeconds(KafkaConsumer<?, ?> consumer) {
        long before = requests(consumer);
        consumer.poll(Duration.ofSeconds(5));
        return requests(consumer) - before;
    }

    static long requests(KafkaConsumer<?, ?> consumer) {
        return consumer.metrics().entrySet().stream()
                .filter(metric -> metric.getKey().group().equals("consumer-metrics"))
                .filter(metric -> metric.getKey().name().equals("request-total"))
                .mapToLong(metric -> ((Number) metric.getValue().metricValue()).longValue())
                .sum();
    }
}
JAVA

"$java" -cp 'lib/*' kafka.tools.StorageTool format -t AAAAAAAAAAAAAAAAAAAABA -c broker.properties >format.log 2>&1 ||
  { cat format.log; exit 1; }
"$java" -Xmx512m -cp 'lib/*' kafka.Kafka broker.properties >broker.log 2>&1 &
broker=$!
timeout 120 "$java" -cp 'lib/*' Finding.java "127.0.0.1:$port" 2>client.log ||
  { cat client.log; echo "The behaviour has changed."; exit 1; }
