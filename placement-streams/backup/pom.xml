<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>io.cyxcloud</groupId><artifactId>cyxcloud-parent</artifactId><version>0.1.0-SNAPSHOT</version><relativePath>../../pom.xml</relativePath></parent>
  <artifactId>backup</artifactId>
  <name>CyxCloud backup</name>
  <description>Checkpoints, backup files, the archive, export, recovery and purges</description>

  <dependencies>
    <dependency><groupId>io.cyxcloud</groupId><artifactId>runtime</artifactId></dependency>
    <dependency><groupId>io.cyxcloud</groupId><artifactId>events</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>io.cyxcloud</groupId><artifactId>shard-store-client</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>io.cyxcloud</groupId><artifactId>testkit-base</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.cyxcloud</groupId><artifactId>testkit-metadata</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <artifactId>maven-jar-plugin</artifactId>
        <executions><execution><id>fixtures</id><goals><goal>test-jar</goal></goals>
          <configuration><excludes><exclude>logback-test.xml</exclude></excludes></configuration>
        </execution></executions>
      </plugin>
    </plugins>
  </build>
</project>
