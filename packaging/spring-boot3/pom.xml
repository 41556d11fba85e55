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

  <artifactId>spring-boot3-starter-pharos</artifactId>

  <name>Pharos Spring Boot 3 Starter</name>
  <description>The sources of the Spring Boot starter, compiled for Spring Boot 3.5.</description>

  <properties>
    <module.name>dev.pharos.spring</module.name>
    <spring-boot.version>3.5.16</spring-boot.version>
    <spring-cloud.version>2025.0.0</spring-cloud.version>
    <maven.compiler.parameters>true</maven.compiler.parameters>
    <maven.javadoc.skip>false</maven.javadoc.skip>
    <!-- As in the original, which is checked. -->
    <lint>all,-processing,-classfile</lint>
    <checkstyle.skip>true</checkstyle.skip>
    <spotless.skip>true</spotless.skip>
    <sources>${project.build.directory}/generated-sources/spring</sources>
  </properties>

  <dependencyManagement>
    <dependencies>
      <dependency>
        <groupId>org.springframework.boot</groupId>
        <artifactId>spring-boot-dependencies</artifactId>
        <version>${spring-boot.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>org.springframework.cloud</groupId>
        <artifactId>spring-cloud-dependencies</artifactId>
        <version>${spring-cloud.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <dependencies>
    <dependency>
      <groupId>dev.pharos</groupId>
      <artifactId>pharos-discovery-client</artifactId>
    </dependency>
    <dependency>
      <groupId>org.springframework.cloud</groupId>
      <artifactId>spring-cloud-starter-loadbalancer</artifactId>
    </dependency>
    <dependency>
      <groupId>com.google.guava</groupId>
      <artifactId>guava</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.pharos</groupId>
      <artifactId>pharos-test-server</artifactId>
      <optional>true</optional>
    </dependency>
    <dependency>
      <groupId>org.springframework.boot</groupId>
      <artifactId>spring-boot-starter-actuator</artifactId>
      <optional>true</optional>
    </dependency>
    <dependency>
      <groupId>org.springframework.boot</groupId>
      <artifactId>spring-boot-starter-validation</artifactId>
      <optional>true</optional>
    </dependency>
    <dependency>
      <groupId>org.springframework</groupId>
      <artifactId>spring-web</artifactId>
      <optional>true</optional>
    </dependency>
    <dependency>
      <groupId>org.springframework</groupId>
      <artifactId>spring-webflux</artifactId>
      <optional>true</optional>
    </dependency>
    <dependency>
      <groupId>org.springframework</groupId>
      <artifactId>spring-webmvc</artifactId>
      <optional>true</optional>
    </dependency>
    <dependency>
      <groupId>io.github.openfeign</groupId>
      <artifactId>feign-core</artifactId>
      <optional>true</optional>
    </dependency>
    <dependency>
      <groupId>org.springframework.cloud</groupId>
      <artifactId>spring-cloud-gateway-server</artifactId>
      <optional>true</optional>
    </dependency>
    <dependency>
      <groupId>org.springframework.integration</groupId>
      <artifactId>spring-integration-core</artifactId>
      <optional>true</optional>
    </dependency>
    <dependency>
      <groupId>com.fasterxml.jackson.core</groupId>
      <artifactId>jackson-annotations</artifactId>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <groupId>com.fasterxml.jackson.core</groupId>
      <artifactId>jackson-core</artifactId>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <groupId>com.fasterxml.jackson.core</groupId>
      <artifactId>jackson-databind</artifactId>
      <scope>provided</scope>
    </dependency>
  </dependencies>

  <build>
    <sourceDirectory>${sources}/java</sourceDirectory>
    <resources>
      <resource>
        <directory>${sources}/resources</directory>
      </resource>
    </resources>
    <plugins>
      <!-- Spring Boot 4 has moved some classes to other packages. -->
      <plugin>
        <artifactId>maven-antrun-plugin</artifactId>
        <version>3.2.0</version>
        <executions>
          <execution>
            <phase>generate-sources</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <target>
                <sync todir="${sources}">
                  <fileset dir="${project.basedir}/../../integrations/spring/src/main" />
                </sync>
                <replace dir="${sources}" encoding="UTF-8">
                  <replacefilter token="tools.jackson." value="com.fasterxml.jackson." />
                  <replacefilter token="boot.bootstrap." value="boot." />
                  <replacefilter token="boot.EnvironmentPostProcessor" value="boot.env.EnvironmentPostProcessor" />
                  <replacefilter token="boot.health.contributor." value="boot.actuate.health." />
                  <replacefilter token="boot.health.actuate.endpoint." value="boot.actuate.health." />
                  <replacefilter token="boot.health.autoconfigure.contributor." value="boot.actuate.autoconfigure.health." />
                  <replacefilter token="LockRegistry&lt;Lock&gt;" value="LockRegistry" />
                  <replacefilter token="SUPPORTED_BOOT = &quot;4." value="SUPPORTED_BOOT = &quot;3.5." />
                </replace>
              </target>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-compiler-plugin</artifactId>
        <executions>
          <execution>
            <id>default-compile</id>
            <configuration>
              <annotationProcessorPaths combine.children="append">
                <path>
                  <groupId>org.springframework.boot</groupId>
                  <artifactId>spring-boot-configuration-processor</artifactId>
                  <version>${spring-boot.version}</version>
                </path>
              </annotationProcessorPaths>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <!-- Spring Boot chooses some libraries in older versions than Pharos asks for. -->
      <plugin>
        <artifactId>maven-enforcer-plugin</artifactId>
        <configuration>
          <rulesToSkip>requireUpperBoundDeps</rulesToSkip>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
