<configuration>
  <include resource="org/springframework/boot/logging/logback/base.xml"/>
  <!-- It shouts where there is no Docker engine; the local process takes over. -->
  <logger name="org.testcontainers" level="OFF"/>
</configuration>
