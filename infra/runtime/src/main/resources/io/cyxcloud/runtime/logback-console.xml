<configuration>
  <appender name="ERR" class="ch.qos.logback.core.ConsoleAppender">
    <filter class="io.cyxcloud.runtime.process.ExpectedKafkaErrors"/>
    <target>System.err</target>
    <encoder><pattern>%d{yyyy-MM-dd'T'HH:mm:ss.SSSXXX} %-5level %logger{24} %msg%n</pattern></encoder>
  </appender>
  <include resource="io/cyxcloud/runtime/logback-levels.xml"/>
  <root level="WARN"><appender-ref ref="ERR"/></root>
</configuration>
