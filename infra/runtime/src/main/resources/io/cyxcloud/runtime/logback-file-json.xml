<configuration>
  <appender name="FILE" class="ch.qos.logback.core.rolling.RollingFileAppender">
    <filter class="io.cyxcloud.runtime.process.ExpectedKafkaErrors"/>
    <file>${cyxcloud.log}</file>
    <rollingPolicy class="ch.qos.logback.core.rolling.FixedWindowRollingPolicy">
      <fileNamePattern>${cyxcloud.log}.%i</fileNamePattern>
      <minIndex>1</minIndex>
      <maxIndex>2</maxIndex>
    </rollingPolicy>
    <triggeringPolicy class="ch.qos.logback.core.rolling.SizeBasedTriggeringPolicy">
      <maxFileSize>10MB</maxFileSize>
      <!-- By default, Logback 1.5.18 checks the size once a minute, however fast the file grows. -->
      <checkIncrement>0</checkIncrement>
    </triggeringPolicy>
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
  <root level="WARN"><appender-ref ref="FILE"/></root>
</configuration>
