<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>dev.pharos</groupId>
    <artifactId>pharos-parent</artifactId>
    <version>1.0.0-RC2</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>

  <artifactId>pharos-shedlock</artifactId>
  <name>Pharos ShedLock Provider</name>
  <description>A LockProvider that stores ShedLock's locks in Pharos or etcd.</description>

  <properties>
    <module.name>dev.pharos.shedlock</module.name>
    <!-- Applications use this module, so the profile "quick" builds its Javadoc. -->
    <maven.javadoc.skip>false</maven.javadoc.skip>
    <!-- Spring's class files refer to optional annotations. -->
    <lint>all,-processing,-classfile</lint>
    <test.forks>1</test.forks>
  </properties>

  <dependencies>
    <dependency>
      <groupId>dev.pharos</groupId>
      <artifactId>pharos-recipes</artifactId>
    </dependency>
    <!-- The application has ShedLock already, and keeps its version. -->
    <dependency>
      <groupId>net.javacrumbs.shedlock</groupId>
      <artifactId>shedlock-core</artifactId>
      <version>${shedlock.version}</version>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <groupId>net.javacrumbs.shedlock</groupId>
      <artifactId>shedlock-spring</artifactId>
      <version>${shedlock.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>dev.pharos</groupId>
      <artifactId>pharos-testservers</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>
</project>
