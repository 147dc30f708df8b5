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
    <encoder><pattern>%d{yyyy-MM-dd'T'HH:mm:ss.SSSXXX} %-5level %logger{24} [%thread] %msg%n</pattern></encoder>
  </appender>
  <include resource="io/cyxcloud/runtime/logback-levels.xml"/>
  <root level="WARN"><appender-ref ref="FILE"/></root>
</configuration>
