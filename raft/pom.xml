<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>dev.pharos</groupId>
    <artifactId>pharos-parent</artifactId>
    <version>1.0.0-RC2</version>
  </parent>

  <artifactId>pharos-raft</artifactId>

  <name>Pharos Raft</name>
  <description>Consensus: a pure Raft core, its durable log, and the node that drives both.</description>

  <properties>
    <module.name>dev.pharos.raft</module.name>
  </properties>

  <dependencies>

    <dependency>
      <groupId>dev.pharos</groupId>
      <artifactId>pharos-testkit</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <profiles>
    <!-- Shortens the first start from a source tree. This module does not use RocksDB, but it is the only one that can
         download its 100 MB while the generated code of the wire module compiles. -->
    <profile>
      <id>download-ahead</id>
      <activation>
        <property>
          <name>pharos.programsOnly</name>
        </property>
      </activation>
      <dependencies>
        <dependency>
          <groupId>org.rocksdb</groupId>
          <artifactId>rocksdbjni</artifactId>
          <scope>test</scope>
        </dependency>
      </dependencies>
    </profile>
  </profiles>
</project>
