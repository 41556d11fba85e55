<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>dev.pharos.apps</groupId>
    <artifactId>framework-apps</artifactId>
    <version>1</version>
  </parent>

  <artifactId>dubbo</artifactId>

  <dependencyManagement>
    <dependencies>
      <!-- The etcd extension brings gRPC 1.53, which fails with Dubbo's version of Netty. -->
      <dependency>
        <groupId>io.grpc</groupId>
        <artifactId>grpc-bom</artifactId>
        <version>1.83.1</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <!-- The extension's jetcd calls MetadataUtils.attachHeaders, which current versions of this module lack. -->
      <dependency>
        <groupId>io.grpc</groupId>
        <artifactId>grpc-stub</artifactId>
        <version>1.53.0</version>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <dependencies>
    <dependency>
      <groupId>org.apache.dubbo</groupId>
      <artifactId>dubbo</artifactId>
      <version>3.3.7</version>
    </dependency>
    <dependency>
      <groupId>org.apache.dubbo.extensions</groupId>
      <artifactId>dubbo-registry-etcd3</artifactId>
      <version>3.2.0</version>
    </dependency>
  </dependencies>
</project>
