<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>io.cyxcloud</groupId><artifactId>cyxcloud-parent</artifactId><version>0.1.0-SNAPSHOT</version><relativePath>../../pom.xml</relativePath></parent>
  <artifactId>tools</artifactId>
  <name>CyxCloud tools</name>
  <description>Log archive, salvage, audit, transfer and the Kafka Connect converter</description>

  <dependencies>
    <dependency><groupId>io.cyxcloud</groupId><artifactId>admin</artifactId></dependency>
    <dependency><groupId>io.cyxcloud</groupId><artifactId>backup</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
    <!-- for the converter; the Connect worker provides it -->
    <dependency><groupId>org.apache.kafka</groupId><artifactId>connect-api</artifactId><scope>provided</scope></dependency>
    <!-- profiles, credentials and media types; requests use the client in s3-jobs -->
    <dependency><groupId>software.amazon.awssdk</groupId><artifactId>auth</artifactId></dependency>
  </dependencies>
</project>
