<!-- RocketMQ has its own copy of Logback, which otherwise writes to the home directory. -->
<configuration>
  <appender name="CONSOLE" class="ch.qos.logback.core.ConsoleAppender">
    <encoder><pattern>%d %level %logger %msg%n</pattern></encoder>
  </appender>
  <root level="ERROR"><appender-ref ref="CONSOLE"/></root>
</configuration>
