<configuration>
  <!-- Tests that check the log attach their own appender. -->
  <root level="OFF"/>
</configuration>
