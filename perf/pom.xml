<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>io.cyxcloud</groupId><artifactId>cyxcloud-parent</artifactId><version>0.1.0-SNAPSHOT</version></parent>
  <artifactId>perf</artifactId>
  <name>CyxCloud perf</name>
  <description>Kernel and whole-system benchmarks</description>
  <properties><test.jit>${test.optimized}</test.jit></properties>

  <dependencies>
    <dependency><groupId>io.cyxcloud</groupId><artifactId>cli</artifactId></dependency>
    <dependency><groupId>org.openjdk.jmh</groupId><artifactId>jmh-core</artifactId></dependency>
    <dependency><groupId>org.bouncycastle</groupId><artifactId>bcprov-jdk18on</artifactId></dependency>
    <dependency><groupId>org.hdrhistogram</groupId><artifactId>HdrHistogram</artifactId></dependency>
    <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId><scope>runtime</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <!-- JMH generates its harness. -->
        <artifactId>maven-compiler-plugin</artifactId>
        <configuration>
          <annotationProcessorPaths>
            <path><groupId>org.openjdk.jmh</groupId><artifactId>jmh-generator-annprocess</artifactId><version>${jmh.version}</version></path>
          </annotationProcessorPaths>
        </configuration>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <!-- Writes the class path of `./cyxcloud bench`. -->
      <id>quick</id>
      <activation><property><name>quick</name></property></activation>
      <build><plugins><plugin>
        <artifactId>maven-antrun-plugin</artifactId>
        <executions><execution>
          <phase>package</phase><goals><goal>run</goal></goals>
          <configuration><target>
            <pathconvert property="bench.classpath" refid="maven.runtime.classpath"/>
            <echo file="${project.build.directory}/classpath" message="${bench.classpath}"/>
          </target></configuration>
        </execution></executions>
      </plugin></plugins></build>
    </profile>
  </profiles>
</project>
