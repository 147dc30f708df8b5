<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>io.cyxcloud</groupId><artifactId>cyxcloud-parent</artifactId><version>0.1.0-SNAPSHOT</version><relativePath>../../pom.xml</relativePath></parent>
  <artifactId>cyxcloud-testcontainers</artifactId>
  <name>CyxCloud testcontainers</name>
  <description>Runs CyxCloud in the tests of applications on Java 17 or later</description>

  <dependencies>
    <dependency><groupId>org.testcontainers</groupId><artifactId>testcontainers</artifactId></dependency>
    <dependency><groupId>software.amazon.awssdk</groupId><artifactId>s3</artifactId><scope>test</scope></dependency>
  </dependencies>

  <!-- The integration test needs Docker: .ci/containers runs it. -->
  <properties><skipITs>true</skipITs></properties>

  <build><plugins><plugin>
    <artifactId>maven-compiler-plugin</artifactId>
    <configuration><release combine.self="override">17</release></configuration>
  </plugin></plugins></build>
</project>
