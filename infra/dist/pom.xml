<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>io.cyxcloud</groupId><artifactId>cyxcloud-parent</artifactId><version>0.1.0-SNAPSHOT</version><relativePath>../../pom.xml</relativePath></parent>
  <artifactId>dist</artifactId>
  <packaging>pom</packaging>
  <name>CyxCloud dist</name>
  <description>The assembled class path and the deployment files</description>

  <dependencies>
    <dependency><groupId>io.cyxcloud</groupId><artifactId>cli</artifactId></dependency>
    <dependency><groupId>io.cyxcloud</groupId><artifactId>perf</artifactId></dependency>
    <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId><scope>runtime</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <!-- target/dist/lib is the class path of ./cyxcloud: this jar and everything it needs. -->
        <artifactId>maven-clean-plugin</artifactId>
        <executions><execution>
          <id>empty-lib</id><phase>prepare-package</phase><goals><goal>clean</goal></goals>
          <configuration>
            <excludeDefaultDirectories>true</excludeDefaultDirectories>
            <filesets><fileset><directory>${project.build.directory}/dist/lib</directory></fileset></filesets>
          </configuration>
        </execution></executions>
      </plugin>
      <plugin>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions><execution>
          <id>lib</id><phase>package</phase><goals><goal>copy-dependencies</goal></goals>
          <configuration>
            <includeScope>runtime</includeScope>
            <outputDirectory>${project.build.directory}/dist/lib</outputDirectory>
          </configuration>
        </execution></executions>
      </plugin>
    </plugins>
  </build>
</project>
