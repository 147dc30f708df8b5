<included>
  <logger name="io.cyxcloud" level="INFO"/>
  <!-- Kafka clients log warnings for transient errors that they recover from automatically. -->
  <logger name="org.apache.kafka.clients" level="ERROR"/>
  <logger name="org.apache.kafka.streams" level="WARN"/>
  <logger name="state.change.logger" level="ERROR"/>
</included>
