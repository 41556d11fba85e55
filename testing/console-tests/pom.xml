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

  <artifactId>pharos-console-tests</artifactId>

  <name>Pharos Console Tests</name>
  <description>Tests of the web console in a browser, with real servers, services, locks and proxies.</description>

  <properties>
    <!-- Each class runs a browser beside its servers. -->
    <test.forks>1</test.forks>
    <!-- There is nothing to ship. -->
    <maven.install.skip>true</maven.install.skip>
    <maven.deploy.skip>true</maven.deploy.skip>
  </properties>

  <dependencies>
    <dependency>
      <groupId>dev.pharos</groupId>
      <artifactId>pharos-server</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>dev.pharos</groupId>
      <artifactId>pharos-haproxy-template</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>dev.pharos</groupId>
      <artifactId>pharos-testkit</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.seleniumhq.selenium</groupId>
      <artifactId>selenium-chrome-driver</artifactId>
      <version>${selenium.version}</version>
      <scope>test</scope>
    </dependency>
    <!-- Only for the script axe.min.js in it. -->
    <dependency>
      <groupId>com.deque.html.axe-core</groupId>
      <artifactId>selenium</artifactId>
      <version>${axe.version}</version>
      <scope>test</scope>
      <exclusions>
        <exclusion>
          <groupId>*</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
  </dependencies>
</project>
