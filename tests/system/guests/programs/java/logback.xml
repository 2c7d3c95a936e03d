<!-- Without this file, Kafka's clients would log at the level DEBUG. -->
<configuration>
  <root level="OFF"/>
</configuration>
