<configuration>
  <appender name="out" class="ch.qos.logback.core.ConsoleAppender">
    <encoder><pattern>%d %level %msg %kvp%n</pattern></encoder>
  </appender>
  <logger name="io.metastore.embedded.shaded.org.apache.ratis" level="ERROR"/>
  <root level="INFO"><appender-ref ref="out"/></root>
</configuration>
