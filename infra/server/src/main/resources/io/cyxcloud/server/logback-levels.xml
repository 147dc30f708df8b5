<included>
  <logger name="io.cyxcloud" level="INFO"/>
  <!-- Kafka clients log warnings for transient errors that they recover from automatically. -->
  <logger name="org.apache.kafka.clients" level="ERROR"/>
  <logger name="org.apache.kafka.streams" level="WARN"/>
  <logger name="state.change.logger" level="ERROR"/>
  <!-- Logs a stack trace for each request that arrives during an election. The sender retries. -->
  <logger name="kafka.server.ControllerApis" level="OFF"/>
  <!-- Inherits Kafka's own messages about each startup step. -->
  <logger name="io.cyxcloud.server.broker.ReplicaServer" level="WARN"/>
</included>
