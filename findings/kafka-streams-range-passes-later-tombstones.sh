#!/usr/bin/env bash
# Kafka Streams 4.2.2, with its default RocksDB store.
#
# Expected: the cost of KeyValueStore.range(from, to) depends on the keys in that range.
# Behaviour: the store gives RocksDB no upper bound, and compares each key itself. To find the key
# that ends the range, RocksDB passes all deleted rows that follow it, on every scan until a
# compaction. Two live rows right after the range avoid that. The counts are RocksDB's own.
# Output seen: "deleted rows passed by a scan of one row: 10000; with two live rows after it: 0"
#
# Needs JDK 17 or later and Maven. Starts no server, and ends by itself.
set -euo pipefail

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"

cat >pom.xml <<'POM'
<project>
  <modelVersion>4.0.0</modelVersion>
  <groupId>finding</groupId><artifactId>finding</artifactId><version>1</version>
  <dependencies>
    <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka-streams-test-utils</artifactId><version>4.2.2</version></dependency>
    <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka-streams</artifactId><version>4.2.2</version></dependency>
  </dependencies>
</project>
POM
mvn -B -q org.apache.maven.plugins:maven-dependency-plugin:3.8.1:copy-dependencies -DoutputDirectory=lib >mvn.log 2>&1 ||
  { cat mvn.log; exit 1; }

cat >Finding.java <<'JAVA'
import java.util.Properties;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.*;
import org.apache.kafka.streams.kstream.*;
import org.apache.kafka.streams.state.*;
import org.rocksdb.*;

public class Finding {
    static final int DELETED = 10_000;

    static long passed(KeyValueStore<String, String> store, PerfContext counters) {
        counters.reset();
        try (var rows = store.range("a0", "a9")) {
            rows.forEachRemaining(row -> {});
        }
        return counters.getInternalDeleteSkippedCount();
    }

    public static void main(String[] arguments) throws Exception {
        StreamsBuilder builder = new StreamsBuilder();
        builder.table("input", Consumed.with(Serdes.String(), Serdes.String()),
                Materialized.<String, String>as(Stores.persistentKeyValueStore("rows"))
                        .withCachingDisabled().withLoggingDisabled());
        Properties config = new Properties();
        config.put("state.dir", "state");
        KeyValueStore<String, String> store = new TopologyTestDriver(builder.build(), config).getKeyValueStore("rows");
        store.put("a1", "live");
        for (int i = 0; i < DELETED; i++) {
            store.put("c" + i, "deleted");
            store.put("c" + i, null);
        }

        // The counters belong to the thread, so any database gives access to them.
        RocksDB other = RocksDB.open("other");
        other.setPerfLevel(PerfLevel.ENABLE_COUNT);
        long open = passed(store, other.getPerfContext());
        store.put("b1", "live");
        store.put("b2", "live"); // The iterator reads one row ahead.
        long fenced = passed(store, other.getPerfContext());
        System.out.println("deleted rows passed by a scan of one row: " + open + "; with two live rows after it: " + fenced);
        System.exit(open == DELETED && fenced == 0 ? 0 : 1);
    }
}
JAVA

timeout 120 "${JAVA_HOME:+$JAVA_HOME/bin/}java" -cp 'lib/*' Finding.java 2>client.log ||
  { cat client.log; echo "The behaviour has changed."; exit 1; }
