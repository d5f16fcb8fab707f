<configuration>
  <include resource="org/springframework/boot/logging/logback/defaults.xml"/>
  <include resource="org/springframework/boot/logging/logback/console-appender.xml"/>
  <root level="WARN"><appender-ref ref="CONSOLE"/></root>
  <logger name="org.testcontainers" level="OFF"/>
  <logger name="tc" level="OFF"/>
  <logger name="org.apache.kafka" level="OFF"/>
  <logger name="kafka" level="OFF"/>
  <logger name="state.change.logger" level="OFF"/>
  <logger name="org.apache.activemq" level="ERROR"/>
</configuration>
