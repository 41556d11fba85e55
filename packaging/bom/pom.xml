<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <!-- No parent: projects that import this BOM must not inherit the library versions of our own build. -->
  <groupId>dev.pharos</groupId>
  <artifactId>pharos-bom</artifactId>
  <version>1.0.0-RC2</version>
  <packaging>pom</packaging>

  <name>Pharos BOM</name>
  <description>The versions of the Pharos libraries that an application uses.</description>
  <licenses>
    <license>
      <name>Apache-2.0</name>
      <url>https://www.apache.org/licenses/LICENSE-2.0.txt</url>
    </license>
  </licenses>
  <url>${pharos.url}</url>
  <scm>
    <url>${pharos.url}</url>
    <connection>scm:git:${pharos.url}.git</connection>
  </scm>
  <developers>
    <developer>
      <name>The Pharos authors</name>
      <url>${pharos.url}</url>
    </developer>
  </developers>

  <properties>
    <pharos.url>https://example.org/pharos</pharos.url>
  </properties>

  <!-- The modules for applications. Raft is not among them, because only the server uses it. -->
  <dependencyManagement>
    <dependencies>
      <dependency>
        <groupId>dev.pharos</groupId>
        <artifactId>pharos-wire</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.pharos</groupId>
        <artifactId>pharos-formats</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.pharos</groupId>
        <artifactId>pharos-client</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.pharos</groupId>
        <artifactId>pharos-recipes</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.pharos</groupId>
        <artifactId>pharos-discovery-client</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.pharos</groupId>
        <artifactId>pharos-client-shaded</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.pharos</groupId>
        <artifactId>spring-boot-starter-pharos</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.pharos</groupId>
        <artifactId>spring-boot3-starter-pharos</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.pharos</groupId>
        <artifactId>pharos-shedlock</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.pharos</groupId>
        <artifactId>pharos-test-server</artifactId>
        <version>${project.version}</version>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <!-- This is the first module, in which Maven looks up the plugin of "mvn spotless:apply". -->
  <build>
    <pluginManagement>
      <plugins>
        <plugin>
          <groupId>com.diffplug.spotless</groupId>
          <artifactId>spotless-maven-plugin</artifactId>
          <version>3.11.0</version>
        </plugin>
      </plugins>
    </pluginManagement>
  </build>

  <profiles>
    <profile>
      <id>release</id>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-deploy-plugin</artifactId>
            <version>3.1.4</version>
          </plugin>
          <plugin>
            <artifactId>maven-gpg-plugin</artifactId>
            <version>3.2.8</version>
            <executions>
              <execution>
                <phase>verify</phase>
                <goals>
                  <goal>sign</goal>
                </goals>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
