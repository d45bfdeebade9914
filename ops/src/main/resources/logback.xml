<configuration>
  <statusListener class="ch.qos.logback.core.status.NopStatusListener"/>
  <appender name="out" class="ch.qos.logback.core.ConsoleAppender">
    <encoder class="ch.qos.logback.core.encoder.LayoutWrappingEncoder">
      <layout class="io.lockstep.ops.node.JournalLayout">
        <pattern>%d{yyyy-MM-dd'T'HH:mm:ss.SSSXXX,UTC} %-5level %-10.10thread %logger{0} %msg%n%ex{short}</pattern>
      </layout>
    </encoder>
  </appender>
  <appender name="queue" class="io.lockstep.ops.node.LogQueue">
    <queueSize>512</queueSize>
    <maxFlushTime>1000</maxFlushTime>
    <appender-ref ref="out"/>
  </appender>
  <logger name="net.openhft" level="ERROR"/>
  <logger name="io.netty" level="WARN"/>
  <logger name="io.vertx" level="WARN"/>
  <root level="${LOCKSTEP_LOG_LEVEL:-INFO}">
    <appender-ref ref="queue"/>
  </root>
</configuration>
