<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>io.cyxcloud</groupId><artifactId>cyxcloud-parent</artifactId><version>0.1.0-SNAPSHOT</version><relativePath>../../pom.xml</relativePath></parent>
  <artifactId>runtime</artifactId>
  <name>CyxCloud runtime</name>
  <description>What every process has: configuration, certificates, log access, metrics and tracing</description>

  <dependencies>
    <dependency><groupId>io.cyxcloud</groupId><artifactId>shard-store-node</artifactId></dependency>
    <dependency><groupId>io.cyxcloud</groupId><artifactId>placement-server</artifactId></dependency>
    <dependency><groupId>io.cyxcloud</groupId><artifactId>placement-projection</artifactId></dependency>
    <dependency><groupId>io.cyxcloud</groupId><artifactId>repair-streams</artifactId></dependency>
    <dependency><groupId>io.cyxcloud</groupId><artifactId>s3-gateway</artifactId></dependency>
    <dependency><groupId>org.bouncycastle</groupId><artifactId>bcpkix-jdk18on</artifactId></dependency>
    <dependency><groupId>io.vertx</groupId><artifactId>vertx-core</artifactId></dependency>
    <dependency><groupId>com.fasterxml.jackson.dataformat</groupId><artifactId>jackson-dataformat-yaml</artifactId></dependency>
    <dependency><groupId>io.micrometer</groupId><artifactId>micrometer-registry-prometheus</artifactId></dependency>
    <dependency><groupId>io.opentelemetry</groupId><artifactId>opentelemetry-sdk</artifactId></dependency>
    <dependency>
      <groupId>io.opentelemetry</groupId><artifactId>opentelemetry-exporter-otlp</artifactId>
      <!-- use the JDK's HTTP client -->
      <exclusions><exclusion><groupId>io.opentelemetry</groupId><artifactId>opentelemetry-exporter-sender-okhttp</artifactId></exclusion></exclusions>
    </dependency>
    <dependency><groupId>io.opentelemetry</groupId><artifactId>opentelemetry-exporter-sender-jdk</artifactId><scope>runtime</scope></dependency>
    <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId><scope>compile</scope></dependency>
    <dependency><groupId>io.cyxcloud</groupId><artifactId>testkit-base</artifactId><scope>test</scope></dependency>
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
