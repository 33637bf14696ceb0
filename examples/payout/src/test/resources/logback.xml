<!-- Only what the test itself prints. -->
<configuration>
  <root level="off"/>
</configuration>
