#!/usr/bin/env bash
# Apache Kafka 4.2.2, Java admin client with bootstrap.servers.
#
# Expected: after the active controller has changed, a repeated addRaftVoter() reaches the new one.
# Behaviour: the broker keeps forwarding it to the former controller, as long as that one runs. New
# clients fail too. One describeMetadataQuorum() through the same broker ends it.
# Output seen: ten times "NotLeaderOrFollowerException", then "after describing the quorum: added"
#
# Needs JDK 17 or later and Maven. Uses loopback only, and ends by itself.
set -euo pipefail

work=$(mktemp -d)
nodes=()
trap '{ kill -9 "${nodes[@]}"; wait; } 2>/dev/null || true; rm -rf "$work"' EXIT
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

cat >Finding.java <<'JAVA'
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.QuorumInfo;
import org.apache.kafka.clients.admin.RaftVoterEndpoint;
import org.apache.kafka.common.Uuid;

public class Finding {
    static int port;

    public static void main(String[] arguments) throws Exception {
        port = Integer.parseInt(arguments[0]);
        try (Admin admin = connect()) {
            QuorumInfo quorum = admin.describeMetadataQuorum().quorumInfo().get();
            int id = quorum.leaderId();
            Uuid directory = quorum.voters().stream()
                    .filter(voter -> voter.replicaId() == id).findFirst().orElseThrow().replicaDirectoryId();
            admin.removeRaftVoter(id, directory).all().get(); // The other controller takes over.
            boolean stuck = true;
            for (int attempt = 1; attempt <= 10; attempt++) {
                Thread.sleep(2_000);
                String result = add(id, directory);
                System.out.println("attempt " + attempt + ": " + result);
                stuck &= result.equals("NotLeaderOrFollowerException");
            }
            admin.describeMetadataQuorum().quorumInfo().get();
            String result = add(id, directory);
            System.out.println("after describing the quorum: " + result);
            System.exit(stuck && result.equals("added") ? 0 : 1);
        }
    }

    static Admin connect() {
        return Admin.create(Map.of("bootstrap.servers", "127.0.0.1:" + port));
    }

    static String add(int id, Uuid directory) throws InterruptedException {
        try (Admin admin = connect()) {
            var endpoint = new RaftVoterEndpoint("CONTROLLER", "127.0.0.1", port + id);
            admin.addRaftVoter(id, directory, Set.of(endpoint)).all().get();
            return "added";
        } catch (ExecutionException e) {
            return e.getCause().getClass().getSimpleName();
        }
    }
}
JAVA

# Arguments: the node's id, its roles and its listeners.
start_node() {
  cat >"$1.properties" <<PROPERTIES
node.id=$1
process.roles=$2
listeners=$3
controller.listener.names=CONTROLLER
controller.quorum.bootstrap.servers=127.0.0.1:$((port + 1)),127.0.0.1:$((port + 2))
log.dirs=$work/data$1
PROPERTIES
  "$java" -cp 'lib/*' kafka.tools.StorageTool format -t AAAAAAAAAAAAAAAAAAAABA -c "$1.properties" \
    --initial-controllers "1@127.0.0.1:$((port + 1)):AQAAAAAAAAAAAAAAAAAABA,2@127.0.0.1:$((port + 2)):AgAAAAAAAAAAAAAAAAAABA" \
    >format.log 2>&1 || { cat format.log; exit 1; }
  "$java" -Xmx512m -cp 'lib/*' kafka.Kafka "$1.properties" >"$1.log" 2>&1 &
  nodes+=($!)
}

start_node 1 broker,controller "PLAINTEXT://127.0.0.1:$port,CONTROLLER://127.0.0.1:$((port + 1))"
start_node 2 controller "CONTROLLER://127.0.0.1:$((port + 2))"
timeout 150 "$java" -cp 'lib/*' Finding.java "$port" 2>client.log ||
  { cat client.log; echo "The behaviour has changed."; exit 1; }
