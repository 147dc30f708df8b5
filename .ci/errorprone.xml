<?xml version="1.0" encoding="UTF-8"?>
<!-- Downloads Error Prone and NullAway, and writes their class path for .ci/lint. -->
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>io.cyxcloud</groupId>
  <artifactId>errorprone</artifactId>
  <version>1</version>
  <packaging>pom</packaging>

  <dependencies>
    <dependency><groupId>com.google.errorprone</groupId><artifactId>error_prone_core</artifactId><version>2.54.0</version></dependency>
    <dependency><groupId>com.uber.nullaway</groupId><artifactId>nullaway</artifactId><version>0.14.4</version></dependency>
  </dependencies>

  <build><plugins><plugin>
    <artifactId>maven-dependency-plugin</artifactId><version>3.11.0</version>
    <executions><execution><phase>validate</phase><goals><goal>build-classpath</goal></goals></execution></executions>
    <configuration><outputFile>${project.basedir}/../target/errorprone.txt</outputFile></configuration>
  </plugin></plugins></build>
</project>
