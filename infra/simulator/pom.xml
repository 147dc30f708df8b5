<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>io.cyxcloud</groupId><artifactId>cyxcloud-parent</artifactId><version>0.1.0-SNAPSHOT</version><relativePath>../../pom.xml</relativePath></parent>
  <artifactId>simulator</artifactId>
  <name>CyxCloud simulator</name>
  <description>Deterministic cluster simulator and durability estimates</description>
  <properties><test.jit>${test.optimized}</test.jit></properties>

  <dependencies>
    <dependency><groupId>io.cyxcloud</groupId><artifactId>placement-server</artifactId></dependency>
    <dependency><groupId>io.cyxcloud</groupId><artifactId>repair-streams</artifactId></dependency>
    <dependency><groupId>com.fasterxml.jackson.core</groupId><artifactId>jackson-databind</artifactId></dependency>
    <dependency><groupId>org.hdrhistogram</groupId><artifactId>HdrHistogram</artifactId></dependency>
    <dependency><groupId>io.cyxcloud</groupId><artifactId>testkit-base</artifactId><scope>test</scope></dependency>
  </dependencies>
</project>
