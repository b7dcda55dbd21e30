<configuration>
  <!-- Results go to stdout, so logs go to stderr. The level comes from the command line, see dev.banyan.server.cli.LogLevel. -->
  <appender name="stderr" class="ch.qos.logback.core.ConsoleAppender">
    <target>System.err</target>
    <encoder>
      <pattern>%d{HH:mm:ss.SSS} %-5level %logger{0} - %msg%n%ex</pattern>
    </encoder>
  </appender>
  <!-- Its debug output has URLs and headers, with their credentials. -->
  <logger name="org.apache.hc" level="OFF" />
  <logger name="banyan.shaded.org.apache.hc" level="OFF" />
  <root level="WARN">
    <appender-ref ref="stderr" />
  </root>
</configuration>
