<configuration>
  <appender name="ERR" class="ch.qos.logback.core.ConsoleAppender">
    <filter class="io.cyxcloud.runtime.process.ExpectedKafkaErrors"/>
    <target>System.err</target>
    <encoder class="ch.qos.logback.classic.encoder.JsonEncoder">
      <withSequenceNumber>false</withSequenceNumber>
      <withNanoseconds>false</withNanoseconds>
      <withContext>false</withContext>
      <withMessage>false</withMessage>
      <withArguments>false</withArguments>
      <withFormattedMessage>true</withFormattedMessage>
    </encoder>
  </appender>
  <include resource="io/cyxcloud/runtime/logback-levels.xml"/>
  <root level="WARN"><appender-ref ref="ERR"/></root>
</configuration>
