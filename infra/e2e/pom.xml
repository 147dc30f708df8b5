<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>io.cyxcloud</groupId><artifactId>cyxcloud-parent</artifactId><version>0.1.0-SNAPSHOT</version><relativePath>../../pom.xml</relativePath></parent>
  <artifactId>e2e</artifactId>
  <name>CyxCloud e2e</name>
  <description>End-to-end tests and architecture rules</description>
  <properties>
    <test.jit>${test.optimized}</test.jit>
    <!-- Most classes wait for much of their time, so two JVMs run them. Each finds only its own servers. -->
    <test.forks>2</test.forks>
    <test.runDirectory>/dev/shm/cyxcloud-test-${user.name}-${surefire.forkNumber}</test.runDirectory>
  </properties>

  <dependencies>
    <dependency><groupId>io.cyxcloud</groupId><artifactId>testkit-base</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.cyxcloud</groupId><artifactId>testkit-cluster</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.cyxcloud</groupId><artifactId>testkit-metadata</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.cyxcloud</groupId><artifactId>cli</artifactId><scope>test</scope></dependency>
    <!-- Child processes run the assembled jars. -->
    <dependency><groupId>io.cyxcloud</groupId><artifactId>dist</artifactId><version>${project.version}</version><type>pom</type><scope>test</scope></dependency>
    <dependency><groupId>io.cyxcloud</groupId><artifactId>perf</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.cyxcloud</groupId><artifactId>events</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>io.cyxcloud</groupId><artifactId>runtime</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>io.cyxcloud</groupId><artifactId>backup</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>io.cyxcloud</groupId><artifactId>billing</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>com.tngtech.archunit</groupId><artifactId>archunit</artifactId><scope>test</scope></dependency>
    <dependency><groupId>software.amazon.awssdk</groupId><artifactId>s3-transfer-manager</artifactId><scope>test</scope></dependency>
    <dependency><groupId>software.amazon.awssdk</groupId><artifactId>iam</artifactId><scope>test</scope></dependency>
    <dependency><groupId>software.amazon.awssdk.crt</groupId><artifactId>aws-crt</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.minio</groupId><artifactId>minio</artifactId><version>9.0.4</version><scope>test</scope></dependency>
    <!-- MinIO's HTTP client; the plain okhttp artifact resolves only with Gradle -->
    <dependency><groupId>com.squareup.okhttp3</groupId><artifactId>okhttp-jvm</artifactId><version>5.5.1</version><scope>test</scope></dependency>
    <dependency><groupId>com.marcnuri.helm-java</groupId><artifactId>helm-java</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.kubernetes</groupId><artifactId>client-java-api</artifactId><scope>test</scope></dependency>
    <!-- PlatformsIT checks that these exist for the versions in use -->
    <dependency><groupId>io.netty</groupId><artifactId>netty-codec-native-quic</artifactId><classifier>linux-aarch_64</classifier><scope>test</scope></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-transport-native-epoll</artifactId><classifier>linux-aarch_64</classifier><scope>test</scope></dependency>
    <dependency>
      <groupId>io.netty</groupId><artifactId>netty-tcnative-boringssl-static</artifactId><version>${tcnative.version}</version><classifier>linux-aarch_64</classifier><scope>test</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <!-- the Kafka Connect worker; 4.2.0 is the latest 4.2 release of the file connector -->
    <dependency><groupId>org.apache.kafka</groupId><artifactId>connect-runtime</artifactId><version>${kafka.version}</version><scope>test</scope></dependency>
    <dependency><groupId>org.apache.kafka</groupId><artifactId>connect-file</artifactId><version>4.2.0</version><scope>test</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <artifactId>maven-failsafe-plugin</artifactId>
        <configuration>
          <environmentVariables>
            <!-- Child processes must use only their configuration file. One that inherits this variable finds no broker. -->
            <CYXCLOUD_BROKER_CONTROLLER_PORT>0</CYXCLOUD_BROKER_CONTROLLER_PORT>
            <RUNTIME_DIRECTORY>${test.runDirectory}</RUNTIME_DIRECTORY>
          </environmentVariables>
        </configuration>
        <executions>
          <execution>
            <id>integration-tests</id>
            <configuration><groups>${test.tags} &amp; !alone</groups><forkCount>${test.forks}</forkCount></configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <!-- The fault suites that are tagged "alone" follow the others, one by one. -->
      <id>faults</id>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-failsafe-plugin</artifactId>
            <executions>
              <execution>
                <id>alone</id>
                <goals><goal>integration-test</goal></goals>
                <configuration><groups>${test.tags} &amp; alone</groups></configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <!-- Runs test clusters as containers of the image CYX_IMAGE, if a container engine is available. -->
      <id>containers</id>
      <properties><test.forks>1</test.forks><test.runDirectory/></properties>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-failsafe-plugin</artifactId>
            <configuration>
              <systemPropertyVariables><containers>true</containers></systemPropertyVariables>
              <environmentVariables>
                <!-- the cleanup container and the disk check would pull images from a registry -->
                <TESTCONTAINERS_RYUK_DISABLED>true</TESTCONTAINERS_RYUK_DISABLED>
                <TESTCONTAINERS_CHECKS_DISABLE>true</TESTCONTAINERS_CHECKS_DISABLE>
                <!-- clusters use the host network -->
                <TESTCONTAINERS_HOST_OVERRIDE>localhost</TESTCONTAINERS_HOST_OVERRIDE>
              </environmentVariables>
            </configuration>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <!-- Runs the fault tests for five minutes, and uploads an object of the maximum size. -->
      <id>long</id>
      <properties><test.forks>1</test.forks><test.runDirectory/></properties> <!-- These tests assert times. -->
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-failsafe-plugin</artifactId>
            <configuration>
              <systemPropertyVariables><seconds>300</seconds></systemPropertyVariables>
            </configuration>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
