<!-- The console shows only what the tests themselves print. -->
<configuration>
  <appender name="file" class="ch.qos.logback.core.FileAppender">
    <file>target/${instance:-test}.log</file>
    <encoder>
      <pattern>%d{HH:mm:ss.SSS} %level %logger{0}: %msg%n</pattern>
    </encoder>
  </appender>
  <root level="warn">
    <appender-ref ref="file"/>
  </root>
</configuration>
