#!/usr/bin/env bash
# Kafka Streams 4.2.2, exactly_once_v2.
#
# Expected: commit.interval.ms counts from the end of the last commit, of whichever kind.
# Behaviour: StreamThread.maybeCommit restarts the interval only after a periodic commit, not after
# one requested with ProcessorContext.commit(). If the interval ends during a requested commit,
# a periodic one follows after the next few records, and the thread stalls twice in a row. Here a
# requested commit takes a whole interval on the application's clock, which otherwise stands still.
# Output seen: "requested commits: 5, periodic commits 0 ms after one: 5"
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
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.streams.*;
import org.apache.kafka.streams.processor.api.*;
import org.apache.kafka.streams.processor.api.Record;
import org.apache.kafka.streams.processor.internals.DefaultKafkaClientSupplier;

public class Finding {
    static final int REQUESTS = 5;
    static final int RECORDS_PER_REQUEST = 100;
    static final long INTERVAL_MS = 1_000;
    static final CompletableFuture<Integer> PERIODIC = new CompletableFuture<>();
    static volatile long nowMs = System.currentTimeMillis();

    // Confined to the stream thread.
    static int records, requested, periodic;
    static boolean isRequested;

    static class Clock implements Time {
        public long milliseconds() { return nowMs; }
        public long nanoseconds() { return System.nanoTime(); }
        public void sleep(long ms) { Time.SYSTEM.sleep(ms); }
        public void waitObject(Object on, java.util.function.Supplier<Boolean> done, long deadlineMs) {
            throw new UnsupportedOperationException();
        }
    }

    static class Requesting extends ContextualProcessor<String, String, Void, Void> {
        public void process(Record<String, String> record) {
            if (++records % RECORDS_PER_REQUEST != 0) return;
            if (records > REQUESTS * RECORDS_PER_REQUEST) PERIODIC.complete(periodic);
            isRequested = true;
            context().commit();
        }
    }

    /** Makes the requested commits slow, and counts the others. */
    static class Counting extends KafkaProducer<byte[], byte[]> {
        Counting(Map<String, Object> config) {
            super(config, new ByteArraySerializer(), new ByteArraySerializer());
        }

        public void commitTransaction() {
            super.commitTransaction();
            if (isRequested) {
                isRequested = false;
                requested++;
                nowMs += INTERVAL_MS + 1;
            } else if (requested > 0) {
                periodic++;
            }
        }
    }

    public static void main(String[] arguments) throws Exception {
        Map<String, Object> client = Map.of("bootstrap.servers", arguments[0]);
        Admin.create(client).createTopics(List.of(new NewTopic("input", 1, (short) 1))).all().get();
        var input = new KafkaProducer<>(client, new StringSerializer(), new StringSerializer());
        for (int i = 0; i < (REQUESTS + 1) * RECORDS_PER_REQUEST; i++) {
            input.send(new ProducerRecord<>("input", "key", "value"));
        }
        input.close();

        Topology topology = new Topology()
                .addSource("source", new StringDeserializer(), new StringDeserializer(), "input")
                .addProcessor("requesting", Requesting::new, "source");
        Properties config = new Properties();
        config.putAll(client);
        config.putAll(Map.of("application.id", "finding", "state.dir", "state",
                "processing.guarantee", "exactly_once_v2", "commit.interval.ms", INTERVAL_MS));
        new KafkaStreams(topology, config, new DefaultKafkaClientSupplier() {
            public Producer<byte[], byte[]> getProducer(Map<String, Object> settings) {
                return new Counting(settings);
            }
        }, new Clock()).start();

        System.out.println("requested commits: " + REQUESTS
                + ", periodic commits 0 ms after one: " + PERIODIC.get());
        System.exit(PERIODIC.get() == REQUESTS ? 0 : 1);
    }
}
JAVA

"$java" -cp 'lib/*' kafka.tools.StorageTool format -t AAAAAAAAAAAAAAAAAAAABA -c 1.properties >format.log 2>&1 ||
  { cat format.log; exit 1; }
"$java" -Xmx512m -cp 'lib/*' kafka.Kafka 1.properties >1.log 2>&1 &
brokers+=($!)
timeout 120 "$java" -cp 'lib/*' Finding.java "127.0.0.1:$port" 2>client.log ||
  { cat client.log; echo "The behaviour has changed."; exit 1; }
