<?xml version="1.0" encoding="UTF-8"?>
<!-- The class path of Application.java. See the client "parity" in .ci/clients. -->
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>io.cyxcloud</groupId>
  <artifactId>minio-parity</artifactId>
  <version>1</version>
  <dependencies>
    <dependency><groupId>io.minio</groupId><artifactId>minio</artifactId><version>9.0.4</version></dependency>
    <dependency><groupId>com.squareup.okhttp3</groupId><artifactId>okhttp-jvm</artifactId><version>5.5.1</version></dependency>
  </dependencies>
  <build>
    <plugins>
      <plugin><artifactId>maven-dependency-plugin</artifactId><version>3.11.0</version></plugin>
    </plugins>
  </build>
</project>
