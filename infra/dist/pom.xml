<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>io.cyxcloud</groupId><artifactId>cyxcloud-parent</artifactId><version>0.1.0-SNAPSHOT</version><relativePath>../../pom.xml</relativePath></parent>
  <artifactId>dist</artifactId>
  <packaging>pom</packaging>
  <name>CyxCloud dist</name>
  <description>The assembled class path and the deployment files</description>

  <properties>
    <dist.lib>${project.basedir}/target/dist/lib</dist.lib>
    <!-- 110 MiB -->
    <dist.bytesMax>115343360</dist.bytesMax>
  </properties>

  <dependencies>
    <dependency><groupId>io.cyxcloud</groupId><artifactId>cli</artifactId></dependency>
    <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId><scope>runtime</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <!-- Assembles and checks the class path of ./cyxcloud. -->
        <artifactId>maven-antrun-plugin</artifactId>
        <executions><execution>
          <id>lib</id><phase>package</phase><goals><goal>run</goal></goals>
          <configuration><target>
            <delete dir="${dist.lib}"/>
            <copy todir="${dist.lib}" flatten="true">
              <restrict><path refid="maven.runtime.classpath"/><name name="*.jar"/></restrict>
            </copy>

            <!-- Keep only the native libraries for Linux on this architecture. Each library names it differently. -->
            <condition property="rocksdb.platform" value="linux64" else="linux-${os.arch}"><os arch="amd64"/></condition>
            <condition property="snappy.arch" value="x86_64" else="${os.arch}"><os arch="amd64"/></condition>
            <macrodef name="keep-native">
              <attribute name="jar"/>
              <attribute name="library"/>
              <sequential>
                <local name="file"/>
                <pathconvert property="file"><fileset dir="${dist.lib}" includes="@{jar}-*.jar"/></pathconvert>
                <fail message="@{jar} has no native library @{library}. Build on Linux (x86-64 or AArch64).">
                  <condition><resourcecount count="0"><zipfileset src="${file}" includes="@{library}"/></resourcecount></condition>
                </fail>
                <zip destfile="${file}.tmp" filesonly="true" modificationtime="2026-01-01T00:00:00">
                  <zipfileset src="${file}" excludes="**/*.so **/*.dll **/*.a **/*.dylib **/*.jnilib"/>
                  <zipfileset src="${file}" includes="@{library}"/>
                </zip>
                <move file="${file}.tmp" tofile="${file}"/>
              </sequential>
            </macrodef>
            <keep-native jar="rocksdbjni" library="librocksdbjni-${rocksdb.platform}.so"/>
            <keep-native jar="zstd-jni" library="linux/${os.arch}/*.so"/>
            <keep-native jar="lz4-java" library="net/jpountz/util/linux/${os.arch}/*.so"/>
            <keep-native jar="snappy-java" library="org/xerial/snappy/native/Linux/${snappy.arch}/libsnappyjava.so"/>

            <!-- The JVM verifies a signed jar at every start, and leaves its classes out of CDS archives. -->
            <macrodef name="unsign">
              <attribute name="jar"/>
              <sequential>
                <local name="file"/>
                <pathconvert property="file"><fileset dir="${dist.lib}" includes="@{jar}-*.jar"/></pathconvert>
                <echo file="${file}.mf" message="Manifest-Version: 1.0${line.separator}Multi-Release: true${line.separator}"/>
                <zip destfile="${file}.tmp" filesonly="true" modificationtime="2026-01-01T00:00:00">
                  <zipfileset file="${file}.mf" fullpath="META-INF/MANIFEST.MF"/>
                  <zipfileset src="${file}" excludes="META-INF/MANIFEST.MF META-INF/*.SF META-INF/*.DSA META-INF/*.RSA"/>
                </zip>
                <delete file="${file}.mf"/>
                <move file="${file}.tmp" tofile="${file}"/>
              </sequential>
            </macrodef>
            <unsign jar="bcprov"/>
            <unsign jar="bcpkix"/>
            <unsign jar="bcutil"/>

            <fileset id="forbidden" dir="${dist.lib}"
                     includes="perf-* jmh-* *testkit* *-tests.jar *-test-utils-* junit-* assertj-* awaitility-* archunit-* log4j-core-*"/>
            <fail message="The distribution must not contain ${toString:forbidden}. Use test scope or an exclusion.">
              <condition><resourcecount refid="forbidden" when="greater" count="0"/></condition>
            </fail>
            <length property="dist.bytes" mode="all"><fileset dir="${dist.lib}"/></length>
            <fail message="The distribution has ${dist.bytes} bytes, above the limit of ${dist.bytesMax}. Remove a dependency.">
              <condition><length mode="all" when="greater" length="${dist.bytesMax}"><fileset dir="${dist.lib}"/></length></condition>
            </fail>
          </target></configuration>
        </execution></executions>
      </plugin>
    </plugins>
  </build>
  <profiles>
    <!-- A new copy of the jars would invalidate the class archives. -->
    <profile>
      <id>prebuilt</id>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-antrun-plugin</artifactId>
            <executions><execution><id>lib</id><phase>none</phase></execution></executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <!-- The goal on the command line would also describe every other module, which takes minutes. -->
    <profile>
      <id>sbom</id>
      <build>
        <plugins>
          <plugin>
            <groupId>org.cyclonedx</groupId><artifactId>cyclonedx-maven-plugin</artifactId><version>2.9.3</version>
            <configuration><includeBomSerialNumber>false</includeBomSerialNumber><outputFormat>json</outputFormat></configuration>
            <executions><execution><phase>package</phase><goals><goal>makeBom</goal></goals></execution></executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
