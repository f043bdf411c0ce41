<!--
  Fetches the jars for "clew test cassandra" into the folder ./cassandra, with Maven:

    mvn -f node_modules/clew/examples/cassandra/pom.xml dependency:copy-dependencies \
      -DincludeScope=runtime -DoutputDirectory="$PWD/cassandra/lib"
    export CASSANDRA_HOME="$PWD/cassandra"
-->
<project>
  <modelVersion>4.0.0</modelVersion>
  <!-- The parent has the versions of Cassandra's libraries. -->
  <parent><groupId>org.apache.cassandra</groupId><artifactId>cassandra-parent</artifactId><version>5.0.9</version></parent>
  <groupId>clew</groupId><artifactId>cassandra</artifactId><version>1</version>
  <dependencies>
    <dependency><groupId>org.apache.cassandra</groupId><artifactId>cassandra-all</artifactId><version>5.0.9</version></dependency>
  </dependencies>
</project>
