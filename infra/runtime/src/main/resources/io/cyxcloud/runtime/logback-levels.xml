<included>
  <logger name="io.cyxcloud" level="INFO"/>
  <!-- Kafka clients log warnings for transient errors that they recover from automatically. -->
  <logger name="org.apache.kafka.clients" level="ERROR"/>
  <logger name="org.apache.kafka.streams" level="WARN"/>
  <!-- Inherits Kafka's own messages about each startup step. -->
  <logger name="io.cyxcloud.kafka.broker.ReplicaServer" level="WARN"/>
  <!-- These warn about every change of leadership and every clean stop of a log replica. -->
  <logger name="kafka.coordinator.transaction.TransactionStateManager" level="ERROR"/>
  <logger name="kafka.server.ReplicaFetcherThread" level="ERROR"/>
  <logger name="org.apache.kafka.controller.QuorumController" level="ERROR"/>
  <logger name="org.apache.kafka.raft.KafkaRaftClient" level="ERROR"/>
  <!-- Warns while the machine for a standby is still joining. `status` reports absent machines. -->
  <logger name="org.apache.kafka.streams.processor.internals.assignment.DefaultStandbyTaskAssignor" level="ERROR"/>
  <!-- Warns about a client that connects just as a port closes. -->
  <logger name="io.netty.bootstrap.ServerBootstrap" level="ERROR"/>
  <!-- Warns on a host with only a loopback interface. The address serves only to name channels. -->
  <logger name="io.netty.util.internal.MacAddressUtil" level="ERROR"/>
</included>
