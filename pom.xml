<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <groupId>io.cyxcloud</groupId>
  <artifactId>cyxcloud-parent</artifactId>
  <version>0.1.0-SNAPSHOT</version>
  <packaging>pom</packaging>
  <name>CyxCloud</name>
  <description>S3-compatible, erasure-coded object store whose control plane is an event log</description>
  <licenses>
    <license><name>Apache-2.0</name><url>https://www.apache.org/licenses/LICENSE-2.0.txt</url></license>
  </licenses>

  <modules>
    <module>events</module>
    <module>infra/testkit/base</module>
    <module>shard-store/client</module>
    <module>shard-store/node</module>
    <module>ingest</module>
    <module>placement-streams/client</module>
    <module>placement-streams/server</module>
    <module>placement-streams/projection</module>
    <module>repair-streams</module>
    <module>infra/testkit/metadata</module>
    <module>s3-gateway/api</module>
    <module>infra/runtime</module>
    <module>infra/kafka</module>
    <module>infra/machine</module>
    <module>placement-streams/backup</module>
    <module>s3-gateway/jobs</module>
    <module>infra/admin</module>
    <module>infra/console</module>
    <module>infra/server</module>
    <module>infra/tools</module>
    <module>infra/billing</module>
    <module>infra/simulator</module>
    <module>infra/cli</module>
    <module>perf</module>
    <module>infra/dist</module>
    <module>infra/testkit/cluster</module>
    <module>infra/testcontainers</module>
    <module>infra/e2e</module>
  </modules>

  <properties>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <project.build.outputTimestamp>2026-01-01T00:00:00Z</project.build.outputTimestamp>
    <!-- Later brokers can leave a transaction open: see docs/internals/decisions.md. -->
    <kafka.version>4.2.2</kafka.version>
    <netty.version>4.2.22.Final</netty.version>
    <netty.platform>linux-x86_64</netty.platform>
    <tcnative.version>2.0.87.Final</tcnative.version>
    <vertx.version>5.2.4</vertx.version>
    <avro.version>1.12.2</avro.version>
    <apicurio.version>3.1.7</apicurio.version>
    <bouncycastle.version>1.87</bouncycastle.version>
    <flyway.version>13.15.0</flyway.version>
    <aws.version>2.61.10</aws.version>
    <jmh.version>1.37</jmh.version>
    <!-- Test JVMs are short-lived, so the optimizing compiler would take more time than it saves. A module whose tests
         run SIMD kernels or much cryptography sets test.jit to test.optimized, the launcher's limits for inlining. -->
    <test.jit>-XX:TieredStopAtLevel=1 -XX:ReservedCodeCacheSize=128m</test.jit>
    <test.optimized>-XX:FreqInlineSize=100 -XX:InlineSmallCode=1000 -XX:MaxInlineLevel=8</test.optimized>
    <!-- Failsafe ignores -DskipTests by itself -->
    <skipTests>false</skipTests>
    <skipITs>${skipTests}</skipITs>
    <!-- JUnit tag expressions that select the tests. The profiles "faults" and "long" each change one part. -->
    <test.kind>!faults</test.kind>
    <test.length>!long</test.length>
    <test.tags>(${test.kind}) &amp; (${test.length})</test.tags>
    <test.long>false</test.long>
    <!-- The Vector API is an incubator module; Netty and RocksDB load native code. One Vert.x assertion is disabled: it fails
         when a thread outside the event loop writes to a connection that the client has just closed. Bytecode is not verified,
         which shortens class loading. The other flags match the launcher's. -->
    <jvm.flags>--add-modules=jdk.incubator.vector --enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow --add-opens=java.base/java.nio=ALL-UNNAMED -Dio.netty.tryReflectionSetAccessible=true -da:io.vertx.core.net.impl.VertxConnection -XX:+UseSerialGC -XX:MetaspaceSize=256m -XX:SweeperThreshold=100 -XX:+UseTransparentHugePages -Dkeystore.pkcs12.keyPbeIterationCount=1 -Dio.netty.jfr.enabled=false -Dpicocli.disable.closures=true -XX:+UnlockDiagnosticVMOptions -XX:-BytecodeVerificationRemote</jvm.flags>
  </properties>

  <dependencyManagement>
    <dependencies>
      <dependency><groupId>org.junit</groupId><artifactId>junit-bom</artifactId><version>6.1.3</version><type>pom</type><scope>import</scope></dependency>
      <dependency><groupId>io.netty</groupId><artifactId>netty-bom</artifactId><version>${netty.version}</version><type>pom</type><scope>import</scope></dependency>
      <dependency><groupId>org.bitbucket.b_c</groupId><artifactId>jose4j</artifactId><version>0.9.7</version></dependency>
      <dependency><groupId>com.fasterxml.jackson</groupId><artifactId>jackson-bom</artifactId><version>2.23.1</version><type>pom</type><scope>import</scope></dependency>
      <dependency><groupId>software.amazon.awssdk</groupId><artifactId>bom</artifactId><version>${aws.version}</version><type>pom</type><scope>import</scope></dependency>
      <!-- used by tests only; the latest release that resolves -->
      <dependency><groupId>software.amazon.awssdk</groupId><artifactId>iam</artifactId><version>2.60.2</version></dependency>
      <!-- S3AsyncClient.crtBuilder needs only this; use the version that the SDK is built with -->
      <dependency><groupId>software.amazon.awssdk.crt</groupId><artifactId>aws-crt</artifactId><version>0.50.1</version></dependency>
      <!-- Helm and the Kubernetes schemas, for the chart tests -->
      <dependency><groupId>com.marcnuri.helm-java</groupId><artifactId>helm-java</artifactId><version>0.0.21</version></dependency>
      <dependency><groupId>io.kubernetes</groupId><artifactId>client-java-api</artifactId><version>27.0.1</version></dependency>
      <dependency><groupId>io.opentelemetry</groupId><artifactId>opentelemetry-bom</artifactId><version>1.69.1</version><type>pom</type><scope>import</scope></dependency>
      <dependency><groupId>com.dynatrace.hash4j</groupId><artifactId>hash4j</artifactId><version>0.32.0</version></dependency>
      <dependency><groupId>io.cyxcloud</groupId><artifactId>events</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.cyxcloud</groupId><artifactId>testkit-base</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.cyxcloud</groupId><artifactId>shard-store-client</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.cyxcloud</groupId><artifactId>shard-store-node</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.cyxcloud</groupId><artifactId>ingest</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.cyxcloud</groupId><artifactId>placement-client</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.cyxcloud</groupId><artifactId>placement-server</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.cyxcloud</groupId><artifactId>placement-projection</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.cyxcloud</groupId><artifactId>repair-streams</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.cyxcloud</groupId><artifactId>testkit-metadata</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.cyxcloud</groupId><artifactId>s3-gateway</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.cyxcloud</groupId><artifactId>runtime</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.cyxcloud</groupId><artifactId>embedded-kafka</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.cyxcloud</groupId><artifactId>machine</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.cyxcloud</groupId><artifactId>backup</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.cyxcloud</groupId><artifactId>s3-jobs</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.cyxcloud</groupId><artifactId>admin</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.cyxcloud</groupId><artifactId>console</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.cyxcloud</groupId><artifactId>server</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.cyxcloud</groupId><artifactId>tools</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.cyxcloud</groupId><artifactId>billing</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.cyxcloud</groupId><artifactId>simulator</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.cyxcloud</groupId><artifactId>cli</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.cyxcloud</groupId><artifactId>perf</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.cyxcloud</groupId><artifactId>testkit-cluster</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.opentelemetry.proto</groupId><artifactId>opentelemetry-proto</artifactId><version>1.11.0-alpha</version></dependency>
      <dependency><groupId>org.testcontainers</groupId><artifactId>testcontainers</artifactId><version>2.0.5</version></dependency>
      <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka-clients</artifactId><version>${kafka.version}</version></dependency>
      <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka-streams</artifactId><version>${kafka.version}</version></dependency>
      <dependency><groupId>org.apache.kafka</groupId><artifactId>connect-api</artifactId><version>${kafka.version}</version></dependency>
      <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka-streams-test-utils</artifactId><version>${kafka.version}</version></dependency>
      <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka_2.13</artifactId><version>${kafka.version}</version></dependency>
      <dependency><groupId>org.apache.logging.log4j</groupId><artifactId>log4j-bom</artifactId><version>2.26.1</version><type>pom</type><scope>import</scope></dependency>
      <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka-group-coordinator</artifactId><version>${kafka.version}</version></dependency>
      <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka-share-coordinator</artifactId><version>${kafka.version}</version></dependency>
      <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka-metadata</artifactId><version>${kafka.version}</version></dependency>
      <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka-raft</artifactId><version>${kafka.version}</version></dependency>
      <dependency>
        <groupId>org.apache.kafka</groupId><artifactId>kafka-server</artifactId><version>${kafka.version}</version>
        <!-- Logback is the only logging backend; log4j-to-slf4j forwards the broker's few Log4j calls -->
        <exclusions><exclusion><groupId>org.apache.logging.log4j</groupId><artifactId>log4j-core</artifactId></exclusion></exclusions>
      </dependency>
      <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka-server-common</artifactId><version>${kafka.version}</version></dependency>
      <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka-storage</artifactId><version>${kafka.version}</version></dependency>
      <!-- Kafka Streams is built with 10.1. Of the methods that it names, only the accessors of two unused options are gone. -->
      <dependency><groupId>org.rocksdb</groupId><artifactId>rocksdbjni</artifactId><version>11.14.0</version></dependency>
      <dependency><groupId>org.apache.avro</groupId><artifactId>avro</artifactId><version>${avro.version}</version></dependency>
      <dependency><groupId>org.apache.commons</groupId><artifactId>commons-compress</artifactId><version>1.28.0</version></dependency>
      <dependency>
        <groupId>io.apicurio</groupId><artifactId>apicurio-registry-avro-serde-kafka</artifactId><version>${apicurio.version}</version>
        <exclusions>
          <!-- would add Vert.x 4 next to Vert.x 5 -->
          <exclusion><groupId>io.kiota</groupId><artifactId>kiota-http-vertx</artifactId></exclusion>
        </exclusions>
      </dependency>
      <dependency><groupId>io.vertx</groupId><artifactId>vertx-core</artifactId><version>${vertx.version}</version></dependency>
      <dependency><groupId>io.vertx</groupId><artifactId>vertx-web</artifactId><version>${vertx.version}</version></dependency>
      <dependency><groupId>io.netty</groupId><artifactId>netty-tcnative-classes</artifactId><version>${tcnative.version}</version></dependency>
      <dependency>
        <groupId>org.webjars.npm</groupId><artifactId>uplot</artifactId><version>1.6.30</version>
      </dependency>
      <dependency>
        <!-- CodeMirror 6 needs a bundler, and the build needs no Node.js -->
        <groupId>org.webjars.npm</groupId><artifactId>codemirror</artifactId><version>5.65.21</version>
        <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
      </dependency>
      <dependency>
        <groupId>io.netty</groupId><artifactId>netty-tcnative-boringssl-static</artifactId><version>${tcnative.version}</version><classifier>${netty.platform}</classifier>
        <exclusions><exclusion><groupId>io.netty</groupId><artifactId>netty-tcnative-boringssl-static</artifactId></exclusion></exclusions>
      </dependency>
      <dependency><groupId>org.bouncycastle</groupId><artifactId>bcprov-jdk18on</artifactId><version>${bouncycastle.version}</version></dependency>
      <dependency><groupId>org.bouncycastle</groupId><artifactId>bcpkix-jdk18on</artifactId><version>${bouncycastle.version}</version></dependency>
      <dependency><groupId>software.sava</groupId><artifactId>sava-core</artifactId><version>24.23.3</version></dependency>
      <dependency><groupId>io.micrometer</groupId><artifactId>micrometer-registry-prometheus</artifactId><version>1.18.1</version></dependency>
      <dependency><groupId>info.picocli</groupId><artifactId>picocli</artifactId><version>4.7.7</version></dependency>
      <dependency><groupId>com.github.ben-manes.caffeine</groupId><artifactId>caffeine</artifactId><version>3.3.1</version></dependency>
      <dependency><groupId>org.hdrhistogram</groupId><artifactId>HdrHistogram</artifactId><version>2.2.2</version></dependency>
      <dependency><groupId>org.postgresql</groupId><artifactId>postgresql</artifactId><version>42.7.15</version></dependency>
      <dependency><groupId>org.flywaydb</groupId><artifactId>flyway-core</artifactId><version>${flyway.version}</version></dependency>
      <dependency><groupId>org.flywaydb</groupId><artifactId>flyway-database-postgresql</artifactId><version>${flyway.version}</version></dependency>
      <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId><version>2.0.20</version></dependency>
      <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId><version>1.6.10</version></dependency>
      <dependency><groupId>org.jspecify</groupId><artifactId>jspecify</artifactId><version>1.0.1</version></dependency>
      <dependency><groupId>org.assertj</groupId><artifactId>assertj-core</artifactId><version>3.27.7</version></dependency>
      <dependency><groupId>org.awaitility</groupId><artifactId>awaitility</artifactId><version>4.4.1</version></dependency>
      <dependency><groupId>com.tngtech.archunit</groupId><artifactId>archunit</artifactId><version>1.5.1</version></dependency>
      <dependency><groupId>org.openjdk.jmh</groupId><artifactId>jmh-core</artifactId><version>${jmh.version}</version></dependency>
      <dependency><groupId>org.openjdk.jmh</groupId><artifactId>jmh-generator-annprocess</artifactId><version>${jmh.version}</version></dependency>
    </dependencies>
  </dependencyManagement>

  <dependencies>
    <dependency><groupId>org.jspecify</groupId><artifactId>jspecify</artifactId></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId></dependency>
    <dependency><groupId>org.junit.jupiter</groupId><artifactId>junit-jupiter</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.assertj</groupId><artifactId>assertj-core</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.awaitility</groupId><artifactId>awaitility</artifactId><scope>test</scope></dependency>
    <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <pluginManagement>
      <plugins>
        <plugin><artifactId>maven-clean-plugin</artifactId><version>3.5.0</version></plugin>
        <plugin><artifactId>maven-resources-plugin</artifactId><version>3.5.0</version></plugin>
        <plugin>
          <artifactId>maven-jar-plugin</artifactId><version>3.5.1</version>
          <!-- Announcement reads the release from the manifest. -->
          <configuration><archive><manifest><addDefaultImplementationEntries>true</addDefaultImplementationEntries></manifest></archive></configuration>
        </plugin>
        <plugin><artifactId>maven-install-plugin</artifactId><version>3.2.0</version></plugin>
        <plugin><artifactId>maven-antrun-plugin</artifactId><version>3.2.0</version></plugin>
        <plugin><artifactId>maven-dependency-plugin</artifactId><version>3.11.0</version></plugin>
      </plugins>
    </pluginManagement>
    <plugins>
      <plugin>
        <artifactId>maven-enforcer-plugin</artifactId><version>3.8.0</version>
        <executions><execution><id>rules</id><goals><goal>enforce</goal></goals><configuration><rules>
          <requireMavenVersion>
            <version>[3.10,)</version><message>Maven 3.10 or later is needed. Run ./mvnw, which downloads it.</message>
          </requireMavenVersion>
          <requireJavaVersion>
            <version>[25,)</version><message>JDK 25 or later is needed. Set JAVA_HOME to it.</message>
          </requireJavaVersion>
          <banDuplicatePomDependencyVersions/>
          <bannedDependencies><excludes>
            <exclude>io.vertx:*:(,5)</exclude>
            <exclude>io.confluent:*</exclude>
          </excludes></bannedDependencies>
        </rules></configuration></execution></executions>
      </plugin>
      <plugin>
        <artifactId>maven-compiler-plugin</artifactId><version>3.16.0</version>
        <configuration>
          <release combine.self="override"/>
          <source>25</source><target>25</target>
          <parameters>true</parameters>
          <compilerArgs>
            <arg>--add-modules=jdk.incubator.vector</arg>
          </compilerArgs>
        </configuration>
      </plugin>
      <plugin>
        <artifactId>maven-surefire-plugin</artifactId><version>3.7.0</version>
        <configuration>
          <argLine>${jvm.flags} ${test.jit} -Dtest.long=${test.long} -Xmx1g</argLine><trimStackTrace>false</trimStackTrace>
          <!-- Tests use file names outside ASCII. -->
          <environmentVariables><LC_ALL>C.UTF-8</LC_ALL></environmentVariables>
          <groups>${test.tags}</groups>
        </configuration>
      </plugin>
      <plugin>
        <artifactId>maven-failsafe-plugin</artifactId><version>3.7.0</version>
        <configuration>
          <argLine>${jvm.flags} ${test.jit} -Dtest.long=${test.long} -Xmx1g -XX:MaxDirectMemorySize=2g</argLine><trimStackTrace>false</trimStackTrace>
          <environmentVariables><LC_ALL>C.UTF-8</LC_ALL></environmentVariables>
          <!-- The default order depends on the file system. -->
          <runOrder>alphabetical</runOrder>
          <groups>${test.tags}</groups>
        </configuration>
        <executions><execution><id>integration-tests</id><goals><goal>integration-test</goal><goal>verify</goal></goals></execution></executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <id>arm64</id>
      <activation><os><arch>aarch64</arch></os></activation>
      <properties><netty.platform>linux-aarch_64</netty.platform></properties>
    </profile>
    <profile>
      <!-- Runs only the tests tagged "faults": fault suites, and tests that need root or system packages (see .ci/run). -->
      <id>faults</id>
      <properties><test.kind>faults</test.kind></properties>
    </profile>
    <profile>
      <!-- Adds the tests tagged "long", and repeats randomised tests more often. Can be combined with "faults". -->
      <id>long</id>
      <properties><test.length>long | !long</test.length><test.long>true</test.long></properties>
    </profile>
    <profile>
      <!-- Reuses the classes of the previous build: `mvn verify && mvn verify -Pfaults,prebuilt`. -->
      <id>prebuilt</id>
      <properties><spotless.check.skip>true</spotless.check.skip></properties>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-compiler-plugin</artifactId>
            <executions><execution><id>default-compile</id><phase>none</phase></execution><execution><id>default-testCompile</id><phase>none</phase></execution></executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <!-- The launcher's build (-Dquick): no static checks and no tests. The test steps are unbound, because a skipped step
           still downloads its dependencies. The separate directory keeps unchecked classes out of `mvn verify`. -->
      <id>quick</id>
      <activation><property><name>quick</name></property></activation>
      <build>
        <directory>${project.basedir}/target/quick</directory>
        <plugins>
          <plugin>
            <artifactId>maven-enforcer-plugin</artifactId>
            <executions><execution><id>rules</id><phase>none</phase></execution></executions>
          </plugin>
          <plugin>
            <artifactId>maven-resources-plugin</artifactId>
            <executions><execution><id>default-testResources</id><phase>none</phase></execution></executions>
          </plugin>
          <plugin>
            <artifactId>maven-compiler-plugin</artifactId>
            <executions><execution><id>default-testCompile</id><phase>none</phase></execution></executions>
          </plugin>
          <plugin>
            <artifactId>maven-surefire-plugin</artifactId>
            <executions><execution><id>default-test</id><phase>none</phase></execution></executions>
          </plugin>
          <plugin>
            <artifactId>maven-jar-plugin</artifactId>
            <executions><execution><id>fixtures</id><phase>none</phase></execution></executions>
          </plugin>
          <plugin>
            <artifactId>maven-failsafe-plugin</artifactId>
            <executions><execution><id>integration-tests</id><phase>none</phase></execution></executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <!-- Every compiler warning fails the build, and so does code that `mvn spotless:apply` would change. Each module
           lists its libraries for .ci/lint. -->
      <id>checks</id>
      <activation><property><name>!quick</name></property></activation>
      <build><plugins><plugin>
        <artifactId>maven-compiler-plugin</artifactId>
        <configuration>
          <showWarnings>true</showWarnings>
          <compilerArgs combine.children="append">
            <!-- -path: a module without main sources has no target/classes. -->
            <arg>-Xlint:all,-processing,-serial,-incubating,-classfile,-options,-path</arg>
            <arg>-Werror</arg>
          </compilerArgs>
        </configuration>
      </plugin><plugin>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions><execution>
          <id>libraries</id><phase>process-test-classes</phase><goals><goal>build-classpath</goal></goals>
          <configuration>
            <excludeGroupIds>io.cyxcloud</excludeGroupIds>
            <outputFile>${project.build.directory}/libraries.txt</outputFile>
          </configuration>
        </execution></executions>
      </plugin><plugin>
        <groupId>com.diffplug.spotless</groupId><artifactId>spotless-maven-plugin</artifactId><version>3.12.0</version>
        <configuration><java>
          <includes><include>src/*/java/**/*.java</include></includes>
          <googleJavaFormat><version>2.0.0</version><style>AOSP</style></googleJavaFormat>
          <removeUnusedImports/>
        </java></configuration>
        <executions><execution><phase>process-sources</phase><goals><goal>check</goal></goals></execution></executions>
      </plugin></plugins></build>
    </profile>
  </profiles>
</project>
