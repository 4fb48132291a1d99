<configuration>
  <appender name="stderr" class="ch.qos.logback.core.ConsoleAppender">
    <target>System.err</target>
    <encoder>
      <pattern>%d{ISO8601} %-5level %logger{0} %msg%n</pattern>
    </encoder>
  </appender>
  <!-- Ratis logs errors about members that a test stops on purpose. -->
  <logger name="io.metastore.embedded.shaded.org.apache.ratis" level="OFF"/>
  <root level="WARN">
    <appender-ref ref="stderr"/>
  </root>
</configuration>
