<configuration>
  <!-- Default for interactive CLI commands: log only problems. -->
  <appender name="ERR" class="ch.qos.logback.core.ConsoleAppender">
    <filter class="io.cyxcloud.runtime.process.ExpectedKafkaErrors"/>
    <target>System.err</target>
    <encoder><pattern>%-5level %msg%n</pattern></encoder>
  </appender>
  <logger name="io.cyxcloud.runtime.scratch" level="WARN"/>
  <root level="ERROR"><appender-ref ref="ERR"/></root>
</configuration>
