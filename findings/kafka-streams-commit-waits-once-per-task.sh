#!/usr/bin/env bash
# Kafka Streams 4.2.2, exactly_once_v2.
#
# Expected: a thread's tasks share one producer and one transaction, so a commit sends the cached
# rows of all of them together, and waits for the broker once.
# Behaviour: it sends one task's rows, waits for the broker, and only then sends the next task's.
# The thread thus stalls for one round trip per task, which is long if the broker syncs its disk.
# Output seen: "8 tasks, waits in one commit: 8"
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
    <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka-streams</artifactId><version>4.2.2</version></dependency>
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
offsets.topic.replication.factor=1
offsets.topic.num.partitions=1
transaction.state.log.replication.factor=1
transaction.state.log.min.isr=1
transaction.state.log.num.partitions=1
group.initial.rebalance.delay.ms=0
PROPERTIES

cat >Finding.java <<'JAVA'
import java.util.*;
import java.util.concurrent.*;
import org.apache.kafka.clients.admin.*;
import org.apache.kafka.clients.producer.*;
import org.apache.kafka.common.serialization.*;
import org.apache.kafka.streams.*;
import org.apache.kafka.streams.kstream.*;
import org.apache.kafka.streams.processor.internals.DefaultKafkaClientSupplier;
import org.apache.kafka.streams.state.Stores;

public class Finding {
    static final int TASKS = 8;
    static final CompletableFuture<Integer> WAITS = new CompletableFuture<>();

    /** Counts the flushes that have records to send, in a transaction of all tasks. */
    static class Counting extends KafkaProducer<byte[], byte[]> {
        final Set<Integer> partitions = new HashSet<>();
        boolean hasUnsent;
        int waits;

        Counting(Map<String, Object> config) {
            super(config, new ByteArraySerializer(), new ByteArraySerializer());
        }

        public Future<RecordMetadata> send(ProducerRecord<byte[], byte[]> record, Callback callback) {
            hasUnsent = true;
            partitions.add(record.partition());
            return super.send(record, callback);
        }

        public void flush() {
            waits += hasUnsent ? 1 : 0;
            hasUnsent = false;
            super.flush();
        }

        public void commitTransaction() {
            super.commitTransaction();
            if (partitions.size() == TASKS) WAITS.complete(waits);
            partitions.clear();
            waits = 0;
        }
    }

    public static void main(String[] arguments) throws Exception {
        Map<String, Object> client = Map.of("bootstrap.servers", arguments[0]);
        Admin.create(client).createTopics(List.of(new NewTopic("input", TASKS, (short) 1))).all().get();
        StreamsBuilder builder = new StreamsBuilder();
        builder.stream("input", Consumed.with(Serdes.String(), Serdes.String()))
                .groupByKey()
                .count(Materialized.as(Stores.inMemoryKeyValueStore("counts")));
        Properties config = new Properties();
        config.putAll(client);
        config.putAll(Map.of("application.id", "finding", "state.dir", "state",
                "processing.guarantee", "exactly_once_v2"));
        new KafkaStreams(builder.build(), config, new DefaultKafkaClientSupplier() {
            public Producer<byte[], byte[]> getProducer(Map<String, Object> settings) {
                return new Counting(settings);
            }
        }).start();

        var input = new KafkaProducer<>(client, new StringSerializer(), new StringSerializer());
        for (int i = 0; !WAITS.isDone(); i++) {
            input.send(new ProducerRecord<>("input", i % TASKS, "key" + i % TASKS, "value"));
            Thread.sleep(5);
        }
        System.out.println(TASKS + " tasks, waits in one commit: " + WAITS.get());
        System.exit(WAITS.get() == TASKS ? 0 : 1);
    }
}
JAVA

"$java" -cp 'lib/*' kafka.tools.StorageTool format -t AAAAAAAAAAAAAAAAAAAABA -c 1.properties >format.log 2>&1 ||
  { cat format.log; exit 1; }
"$java" -Xmx512m -cp 'lib/*' kafka.Kafka 1.properties >1.log 2>&1 &
brokers+=($!)
timeout 120 "$java" -cp 'lib/*' Finding.java "127.0.0.1:$port" 2>client.log ||
  { cat client.log; echo "The behaviour has changed."; exit 1; }
