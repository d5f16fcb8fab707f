<configuration>
  <appender name="CONSOLE" class="ch.qos.logback.core.ConsoleAppender">
    <encoder>
      <pattern>%d{HH:mm:ss.SSS} %-5level [%thread] %logger{36} %kvp %msg%n</pattern>
    </encoder>
  </appender>
  <!-- Ratis logs every setting and every election at INFO. -->
  <logger name="org.apache.ratis" level="ERROR"/>
  <root level="INFO">
    <appender-ref ref="CONSOLE"/>
  </root>
</configuration>
