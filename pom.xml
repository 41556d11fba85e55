<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd"
         child.project.url.inherit.append.path="false">
  <modelVersion>4.0.0</modelVersion>

  <groupId>dev.pharos</groupId>
  <artifactId>pharos-parent</artifactId>
  <version>1.0.0-RC2</version>
  <packaging>pom</packaging>

  <name>Pharos</name>
  <description>Service discovery and coordination over a Raft cluster that implements etcd's v3 API.</description>
  <licenses>
    <license>
      <name>Apache-2.0</name>
      <url>https://www.apache.org/licenses/LICENSE-2.0.txt</url>
      <distribution>repo</distribution>
    </license>
  </licenses>
  <url>${pharos.url}</url>
  <scm child.scm.url.inherit.append.path="false" child.scm.connection.inherit.append.path="false">
    <url>${pharos.url}</url>
    <connection>scm:git:${pharos.url}.git</connection>
  </scm>
  <developers>
    <developer>
      <name>The Pharos authors</name>
      <url>${pharos.url}</url>
    </developer>
  </developers>

  <modules>
    <module>packaging/bom</module>
    <module>testing/testkit</module>
    <module>common/wire</module>
    <module>common/formats</module>
    <module>common/runtime</module>
    <module>raft</module>
    <module>kvstore</module>
    <module>testing/failpoints</module>
    <module>server</module>
    <module>testing/testservers</module>
    <module>client</module>
    <module>recipes</module>
    <module>packaging/client-shaded</module>
    <module>discovery-client</module>
    <module>haproxy-template</module>
    <module>agent</module>
    <module>packaging/test-server</module>
    <module>integrations/shedlock</module>
    <module>testing/console-tests</module>
    <module>samples</module>
    <module>recovery</module>
    <module>cli</module>
    <module>testing/benchmarks</module>
  </modules>

  <properties>
    <maven.compiler.release>17</maven.compiler.release>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <project.build.outputTimestamp>2026-12-30T00:00:00Z</project.build.outputTimestamp>

    <!-- The project has no public home yet. A release rejects these placeholders; see docs/internals/releasing.md. -->
    <pharos.url>https://example.org/pharos</pharos.url>
    <pharos.maintainer>The Pharos authors &lt;pharos@example.org&gt;</pharos.maintainer>

    <!-- The name on the module path. Each library sets its own; the programs are not meant for it. -->
    <module.name>dev.pharos.program</module.name>

    <!-- A module that the scripts in bin can start sets these three. Its jar then goes into a directory "lib" together
         with its libraries, which the manifest lists. -->
    <is.program>false</is.program>
    <jar.directory>${project.build.directory}</jar.directory>
    <copy.libraries>none</copy.libraries>

    <!-- Options of the compiler checks. Modules with generated sources and profiles can relax them. -->
    <lint>all,-processing</lint>
    <generated>.*/generated-(test-)?sources/.*</generated>
    <!-- InvalidBlockTag doesn't know Javadoc's own tag @hidden. -->
    <errorprone>-Xplugin:ErrorProne -XepDisableWarningsInGeneratedCode -XepExcludedPaths:${generated} -Xep:InvalidBlockTag:OFF</errorprone>
    <maven.compiler.failOnWarning>true</maven.compiler.failOnWarning>

    <!-- The only selection of tests: a JUnit tag expression. See docs/internals/testing.md. -->
    <tests>!long &amp; !nightly</tests>
    <!-- Most tests end before the optimizing compiler pays off, and spend much of their time loading classes. -->
    <test.jvm>
      -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -XX:+UnlockDiagnosticVMOptions -XX:-BytecodeVerificationRemote
    </test.jvm>
    <!-- The number of JVMs that run the test classes of a module. Each one spends seconds on loading classes.
         The slower tiers get a third one, because their tests often wait. A few modules fix their own number. -->
    <test.forks>2</test.forks>
    <test.records>${maven.multiModuleProjectDirectory}/target/test-records</test.records>
    <pharos.campaign />
    <maven.test.skip>false</maven.test.skip>
    <skipTests>false</skipTests>

    <!-- Libraries -->
    <jspecify.version>1.0.1</jspecify.version>
    <!-- 1.86 does not work with the Netty 4.1 of Spring Boot 3.5.
         The generator is older than the runtime, because 1.84 and 1.85 lack generators for some platforms. -->
    <grpc.version>1.85.1</grpc.version>
    <grpc.generator.version>1.83.1</grpc.generator.version>
    <protobuf.version>3.25.9</protobuf.version>
    <protobuf.client.version>4.37.1</protobuf.client.version>
    <!-- Newer versions of the plugin need Maven 3.9. -->
    <protobuf.plugin.version>3.10.3</protobuf.plugin.version>
    <netty.version>4.2.22.Final</netty.version>
    <guava.version>33.8.0-jre</guava.version>
    <rocksdb.version>11.14.0</rocksdb.version>
    <snakeyaml.version>3.2</snakeyaml.version>
    <bouncycastle.version>1.87</bouncycastle.version>
    <bcrypt.version>0.10.2</bcrypt.version>
    <caffeine.version>3.3.1</caffeine.version>
    <pcollections.version>5.0.0</pcollections.version>
    <picocli.version>4.7.7</picocli.version>
    <dnsjava.version>3.7.1</dnsjava.version>
    <diffutils.version>4.18</diffutils.version>
    <pebble.version>4.2.1</pebble.version>
    <dropwizard.version>4.2.40</dropwizard.version>
    <micrometer.version>1.18.1</micrometer.version>
    <aws.version>2.61.5</aws.version>
    <shedlock.version>7.10.1</shedlock.version>
    <tink.version>1.24.0</tink.version>

    <!-- Libraries for tests and benchmarks -->
    <junit.version>5.14.4</junit.version>
    <curator.version>5.9.0</curator.version>
    <redisson.version>4.8.0</redisson.version>
    <zookeeper.version>3.9.6</zookeeper.version>
    <snappy.version>1.1.10.12</snappy.version>
    <assertj.version>3.27.7</assertj.version>
    <archunit.version>1.5.1</archunit.version>
    <slf4j.version>2.0.20</slf4j.version>
    <hdrhistogram.version>2.2.2</hdrhistogram.version>
    <jmh.version>1.37</jmh.version>
    <jetcd.version>0.8.7</jetcd.version>
    <lincheck.version>3.7</lincheck.version>
    <selenium.version>4.55.0</selenium.version>
    <axe.version>4.10.2</axe.version>

    <!-- Checks -->
    <!-- Error Prone 2.43.0 and later don't run on JDK 17. -->
    <errorprone.version>2.42.0</errorprone.version>
    <nullaway.version>0.14.3</nullaway.version>
    <palantir.version>2.103.0</palantir.version>
    <checkstyle.version>12.3.1</checkstyle.version>
  </properties>

  <dependencyManagement>
    <dependencies>
      <dependency>
        <groupId>dev.pharos</groupId>
        <artifactId>pharos-testkit</artifactId>
        <version>${project.version}</version>
      </dependency>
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
        <artifactId>pharos-runtime</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.pharos</groupId>
        <artifactId>pharos-failpoints</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.pharos</groupId>
        <artifactId>pharos-recovery</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.pharos</groupId>
        <artifactId>pharos-raft</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.pharos</groupId>
        <artifactId>pharos-kvstore</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.pharos</groupId>
        <artifactId>pharos-server</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.pharos</groupId>
        <artifactId>pharos-test-server</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.pharos</groupId>
        <artifactId>pharos-testservers</artifactId>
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
        <artifactId>pharos-agent</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.pharos</groupId>
        <artifactId>pharos-haproxy-template</artifactId>
        <version>${project.version}</version>
      </dependency>

      <dependency>
        <groupId>io.grpc</groupId>
        <artifactId>grpc-bom</artifactId>
        <version>${grpc.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>io.netty</groupId>
        <artifactId>netty-bom</artifactId>
        <version>${netty.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>com.google.protobuf</groupId>
        <artifactId>protobuf-bom</artifactId>
        <version>${protobuf.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>org.junit</groupId>
        <artifactId>junit-bom</artifactId>
        <version>${junit.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <!-- Libraries that others need in different versions: the newest of these versions. -->
      <dependency>
        <groupId>com.google.guava</groupId>
        <artifactId>guava</artifactId>
        <version>${guava.version}</version>
      </dependency>
      <dependency>
        <groupId>com.google.code.gson</groupId>
        <artifactId>gson</artifactId>
        <version>2.15.0</version>
      </dependency>
      <dependency>
        <groupId>com.google.j2objc</groupId>
        <artifactId>j2objc-annotations</artifactId>
        <version>3.1</version>
      </dependency>
      <dependency>
        <groupId>com.google.errorprone</groupId>
        <artifactId>error_prone_annotations</artifactId>
        <version>2.54.0</version>
      </dependency>
      <dependency>
        <groupId>org.rocksdb</groupId>
        <artifactId>rocksdbjni</artifactId>
        <version>${rocksdb.version}</version>
      </dependency>
      <dependency>
        <groupId>org.snakeyaml</groupId>
        <artifactId>snakeyaml-engine</artifactId>
        <version>${snakeyaml.version}</version>
      </dependency>
      <dependency>
        <groupId>org.bouncycastle</groupId>
        <artifactId>bcpkix-jdk18on</artifactId>
        <version>${bouncycastle.version}</version>
      </dependency>
      <dependency>
        <groupId>at.favre.lib</groupId>
        <artifactId>bcrypt</artifactId>
        <version>${bcrypt.version}</version>
      </dependency>
      <dependency>
        <groupId>com.github.ben-manes.caffeine</groupId>
        <artifactId>caffeine</artifactId>
        <version>${caffeine.version}</version>
      </dependency>
      <dependency>
        <groupId>org.pcollections</groupId>
        <artifactId>pcollections</artifactId>
        <version>${pcollections.version}</version>
      </dependency>
      <dependency>
        <groupId>info.picocli</groupId>
        <artifactId>picocli</artifactId>
        <version>${picocli.version}</version>
      </dependency>
      <dependency>
        <groupId>dnsjava</groupId>
        <artifactId>dnsjava</artifactId>
        <version>${dnsjava.version}</version>
      </dependency>
      <dependency>
        <groupId>io.github.java-diff-utils</groupId>
        <artifactId>java-diff-utils</artifactId>
        <version>${diffutils.version}</version>
      </dependency>
      <dependency>
        <groupId>io.pebbletemplates</groupId>
        <artifactId>pebble</artifactId>
        <version>${pebble.version}</version>
      </dependency>
      <dependency>
        <groupId>io.dropwizard.metrics</groupId>
        <artifactId>metrics-core</artifactId>
        <version>${dropwizard.version}</version>
      </dependency>
      <dependency>
        <groupId>io.micrometer</groupId>
        <artifactId>micrometer-core</artifactId>
        <version>${micrometer.version}</version>
      </dependency>
      <dependency>
        <groupId>io.etcd</groupId>
        <artifactId>jetcd-core</artifactId>
        <version>${jetcd.version}</version>
      </dependency>
      <dependency>
        <groupId>org.assertj</groupId>
        <artifactId>assertj-core</artifactId>
        <version>${assertj.version}</version>
      </dependency>
      <dependency>
        <groupId>com.tngtech.archunit</groupId>
        <artifactId>archunit</artifactId>
        <version>${archunit.version}</version>
      </dependency>
      <dependency>
        <groupId>org.slf4j</groupId>
        <artifactId>slf4j-bom</artifactId>
        <version>${slf4j.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>org.jspecify</groupId>
        <artifactId>jspecify</artifactId>
        <version>${jspecify.version}</version>
      </dependency>
      <dependency>
        <groupId>org.hdrhistogram</groupId>
        <artifactId>HdrHistogram</artifactId>
        <version>${hdrhistogram.version}</version>
      </dependency>
      <dependency>
        <groupId>org.openjdk.jmh</groupId>
        <artifactId>jmh-core</artifactId>
        <version>${jmh.version}</version>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <dependencies>
    <dependency>
      <groupId>org.jspecify</groupId>
      <artifactId>jspecify</artifactId>
    </dependency>
    <!-- For @GuardedBy, which only the compiler reads. -->
    <dependency>
      <groupId>com.google.errorprone</groupId>
      <artifactId>error_prone_annotations</artifactId>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.assertj</groupId>
      <artifactId>assertj-core</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <pluginManagement>
      <plugins>
        <plugin>
          <artifactId>maven-clean-plugin</artifactId>
          <version>3.5.0</version>
        </plugin>
        <plugin>
          <artifactId>maven-resources-plugin</artifactId>
          <version>3.5.0</version>
        </plugin>
        <plugin>
          <artifactId>maven-compiler-plugin</artifactId>
          <version>3.16.0</version>
          <configuration>
            <showWarnings>true</showWarnings>
            <compilerArgs>
              <arg>-Xlint:${lint}</arg>
              <!-- By default, the JVM generates code for each string concatenation, which slows down short processes. -->
              <arg>-XDstringConcat=inline</arg>
            </compilerArgs>
          </configuration>
        </plugin>
        <plugin>
          <artifactId>maven-surefire-plugin</artifactId>
          <version>3.5.4</version>
          <configuration>
            <argLine>
              "@${maven.multiModuleProjectDirectory}/bin/libexec/jvm.options" -ea -Dio.netty.leakDetection.level=simple
              -Xmx1500m ${test.jvm}
            </argLine>
            <forkCount>${test.forks}</forkCount>
            <groups>${tests}</groups>
            <runOrder>alphabetical</runOrder>
            <failIfNoSpecifiedTests>false</failIfNoSpecifiedTests>
            <systemPropertyVariables>
              <pharos.tests>${tests}</pharos.tests>
              <pharos.campaign>${pharos.campaign}</pharos.campaign>
              <pharos.test.records>${test.records}</pharos.test.records>
            </systemPropertyVariables>
            <environmentVariables>
              <!-- Tests use neither the developer's cluster, nor the caches that other tests have left. -->
              <PHAROS_CREDENTIALS />
              <PHAROS_CACHE_DIR />
            </environmentVariables>
          </configuration>
        </plugin>
        <plugin>
          <artifactId>maven-jar-plugin</artifactId>
          <version>3.5.1</version>
          <configuration>
            <outputDirectory>${jar.directory}</outputDirectory>
            <archive>
              <manifest>
                <addClasspath>${is.program}</addClasspath>
                <useUniqueVersions>false</useUniqueVersions>
              </manifest>
              <manifestEntries>
                <Automatic-Module-Name>${module.name}</Automatic-Module-Name>
              </manifestEntries>
            </archive>
          </configuration>
        </plugin>
        <plugin>
          <artifactId>maven-source-plugin</artifactId>
          <version>3.4.0</version>
        </plugin>
        <plugin>
          <artifactId>maven-javadoc-plugin</artifactId>
          <version>3.12.0</version>
          <configuration>
            <doclint>reference</doclint>
            <excludePackageNames>*.internal:*.internal.*</excludePackageNames>
            <legacyMode>true</legacyMode>
            <quiet>true</quiet>
            <notimestamp>true</notimestamp>
          </configuration>
        </plugin>
        <plugin>
          <artifactId>maven-dependency-plugin</artifactId>
          <version>3.11.0</version>
        </plugin>
        <plugin>
          <artifactId>maven-install-plugin</artifactId>
          <version>3.2.0</version>
        </plugin>
        <plugin>
          <artifactId>maven-deploy-plugin</artifactId>
          <version>3.2.0</version>
        </plugin>
        <plugin>
          <artifactId>maven-site-plugin</artifactId>
          <version>3.22.0</version>
        </plugin>
        <plugin>
          <artifactId>maven-shade-plugin</artifactId>
          <version>3.6.2</version>
        </plugin>
        <plugin>
          <groupId>io.github.ascopes</groupId>
          <artifactId>protobuf-maven-plugin</artifactId>
          <version>${protobuf.plugin.version}</version>
        </plugin>
        <plugin>
          <groupId>org.codehaus.mojo</groupId>
          <artifactId>exec-maven-plugin</artifactId>
          <version>3.6.4</version>
        </plugin>
        <plugin>
          <groupId>org.cyclonedx</groupId>
          <artifactId>cyclonedx-maven-plugin</artifactId>
          <version>2.9.3</version>
        </plugin>
        <plugin>
          <artifactId>maven-enforcer-plugin</artifactId>
          <version>3.7.0</version>
        </plugin>
        <plugin>
          <artifactId>maven-checkstyle-plugin</artifactId>
          <version>3.6.0</version>
          <dependencies>
            <dependency>
              <groupId>com.puppycrawl.tools</groupId>
              <artifactId>checkstyle</artifactId>
              <version>${checkstyle.version}</version>
            </dependency>
          </dependencies>
        </plugin>
        <plugin>
          <groupId>com.diffplug.spotless</groupId>
          <artifactId>spotless-maven-plugin</artifactId>
          <version>3.12.0</version>
        </plugin>
      </plugins>
    </pluginManagement>

    <plugins>
      <!-- The libraries are copied before our own jar is created, so that an interrupted build never looks complete. -->
      <plugin>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <id>program-libraries</id>
            <phase>${copy.libraries}</phase>
            <goals>
              <goal>copy-dependencies</goal>
            </goals>
            <configuration>
              <includeScope>runtime</includeScope>
              <outputDirectory>${jar.directory}</outputDirectory>
              <overWriteSnapshots>true</overWriteSnapshots>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-enforcer-plugin</artifactId>
        <executions>
          <execution>
            <id>toolchain-and-dependencies</id>
            <goals>
              <goal>enforce</goal>
            </goals>
            <configuration>
              <rules>
                <requireJavaVersion>
                  <version>[17,)</version>
                </requireJavaVersion>
                <requireMavenVersion>
                  <version>[3.8,)</version>
                </requireMavenVersion>
                <requireProfileIdsExist />
                <banDuplicatePomDependencyVersions />
                <requireUpperBoundDeps>
                  <!-- Our own programs stay with the version of the generated code. -->
                  <excludes>
                    <exclude>com.google.protobuf:protobuf-java</exclude>
                  </excludes>
                </requireUpperBoundDeps>
              </rules>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>com.diffplug.spotless</groupId>
        <artifactId>spotless-maven-plugin</artifactId>
        <configuration>
          <lineEndings>UNIX</lineEndings>
          <java>
            <palantirJavaFormat>
              <version>${palantir.version}</version>
            </palantirJavaFormat>
          </java>
        </configuration>
      </plugin>
      <plugin>
        <artifactId>maven-checkstyle-plugin</artifactId>
        <configuration>
          <configLocation>${maven.multiModuleProjectDirectory}/packaging/checkstyle.xml</configLocation>
          <!-- Listed explicitly, because the default includes generated sources. -->
          <sourceDirectories>
            <sourceDirectory>${project.build.sourceDirectory}</sourceDirectory>
          </sourceDirectories>
          <testSourceDirectories>
            <testSourceDirectory>${project.build.testSourceDirectory}</testSourceDirectory>
          </testSourceDirectories>
          <includeTestSourceDirectory>true</includeTestSourceDirectory>
          <includeResources>false</includeResources>
          <includeTestResources>false</includeTestResources>
          <consoleOutput>true</consoleOutput>
          <linkXRef>false</linkXRef>
        </configuration>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <!-- Only the descriptor is compiled as a module, so the build and the tests stay on the class path. -->
    <profile>
      <id>module-descriptor</id>
      <activation>
        <file>
          <exists>src/main/module/module-info.java</exists>
        </file>
      </activation>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-compiler-plugin</artifactId>
            <executions>
              <execution>
                <id>default-testCompile</id>
                <configuration>
                  <useModulePath>false</useModulePath>
                </configuration>
              </execution>
              <execution>
                <id>module-descriptor</id>
                <phase>prepare-package</phase>
                <goals>
                  <goal>compile</goal>
                </goals>
                <configuration>
                  <compileSourceRoots>
                    <root>${project.basedir}/src/main/module</root>
                  </compileSourceRoots>
                  <multiReleaseOutput>true</multiReleaseOutput>
                  <compilerArgs combine.self="override">
                    <arg>-Xlint:none</arg>
                  </compilerArgs>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <artifactId>maven-surefire-plugin</artifactId>
            <configuration>
              <useModulePath>false</useModulePath>
            </configuration>
          </plugin>
          <plugin>
            <artifactId>maven-jar-plugin</artifactId>
            <configuration>
              <archive>
                <manifestEntries>
                  <Multi-Release>true</Multi-Release>
                </manifestEntries>
              </archive>
            </configuration>
          </plugin>
        </plugins>
      </build>
    </profile>
    <!-- The launchers omit these modules. Maven downloads the 150 POMs that they import even if it doesn't build them. -->
    <profile>
      <id>spring</id>
      <activation>
        <property>
          <name>!pharos.programsOnly</name>
        </property>
      </activation>
      <modules>
        <module>integrations/spring</module>
        <module>packaging/spring-boot3</module>
      </modules>
    </profile>
    <!-- mvn -Pdesktop verify: the tests that must pass on Windows and macOS. -->
    <profile>
      <id>desktop</id>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-surefire-plugin</artifactId>
            <configuration>
              <includes>
                <include>dev/pharos/wire/internal/**/*Test.java</include>
                <include>dev/pharos/raft/storage/**/*Test.java</include>
                <include>dev/pharos/client/**/*Test.java</include>
                <include>dev/pharos/recipes/**/*Test.java</include>
                <include>dev/pharos/test/**/*Test.java</include>
                <include>**/PharosTestAnnotationTest.java</include>
              </includes>
            </configuration>
          </plugin>
        </plugins>
      </build>
    </profile>
    <!-- mvn -Plong verify: runs the long tests, and the tests with @EveryServer against etcd. -->
    <profile>
      <id>long</id>
      <modules>
        <module>testing/spring-apps</module>
        <module>testing/spring-tests</module>
      </modules>
      <properties>
        <tests>(long | every-server) &amp; !nightly</tests>
        <test.forks>3</test.forks>
      </properties>
    </profile>

    <!-- mvn -Pcore test: runs the core suites with the optimizing compiler, which exposes more data races. -->
    <profile>
      <id>core</id>
      <properties>
        <tests>core &amp; !etcd</tests>
        <test.jvm />
      </properties>
    </profile>

    <!-- mvn -Pnightly verify: runs the nightly tests. -->
    <profile>
      <id>nightly</id>
      <modules>
        <module>samples/spring</module>
        <module>testing/framework-apps</module>
        <module>testing/race-tests</module>
        <module>testing/spring-apps</module>
        <module>testing/spring-tests</module>
      </modules>
      <properties>
        <tests>nightly &amp; !system</tests>
        <test.forks>3</test.forks>
      </properties>
    </profile>

    <!-- mvn -Psystem verify -Dtest=CLASS: runs a system test. .ci/nightly prepares what these tests need. -->
    <profile>
      <id>system</id>
      <modules>
        <module>testing/system-tests</module>
      </modules>
      <properties>
        <tests>system</tests>
        <test.forks>1</test.forks>
      </properties>
    </profile>

    <!-- mvn -Pcampaigns test: runs the long forms of the randomized tests. -Dpharos.campaign=FACTOR scales them. -->
    <profile>
      <id>campaigns</id>
      <properties>
        <tests>campaign</tests>
        <pharos.campaign>1</pharos.campaign>
        <!-- The timeouts of the tests are meant for their short forms. -->
        <test.jvm>-Djunit.jupiter.execution.timeout.mode=disabled</test.jvm>
        <test.forks>3</test.forks>
      </properties>
    </profile>

    <!-- mvn test -Dtest=CLASS: runs the named tests, whatever their tags are. -->
    <profile>
      <id>named-tests</id>
      <activation>
        <property>
          <name>test</name>
        </property>
      </activation>
      <properties>
        <tests>any() | none()</tests>
      </properties>
    </profile>

    <!-- mvn -pl testing/benchmarks -Pbenchmarks package: builds the jar with the benchmarks, without running tests. -->
    <profile>
      <id>benchmarks</id>
      <modules>
        <module>testing/incidents</module>
      </modules>
      <properties>
        <maven.test.skip>true</maven.test.skip>
      </properties>
    </profile>

    <!-- mvn -Pchecks test-compile: checks format and style, and compiles with Error Prone and NullAway. That takes
         longer than the ordinary tests. With -Dmaven.compiler.failOnWarning=false, it reports the warnings of all files. -->
    <profile>
      <id>checks</id>
      <properties>
        <!-- CI runs this beside the long tests, whose records must stay. -->
        <test.records>${maven.multiModuleProjectDirectory}/target/checks/test-records</test.records>
      </properties>
      <build>
        <!-- A separate directory, so that the unchecked classes of the normal build are not reused. -->
        <directory>${project.basedir}/target/checks</directory>
        <plugins>
          <plugin>
            <groupId>com.diffplug.spotless</groupId>
            <artifactId>spotless-maven-plugin</artifactId>
            <executions>
              <execution>
                <id>format</id>
                <phase>validate</phase>
                <goals>
                  <goal>check</goal>
                </goals>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <artifactId>maven-checkstyle-plugin</artifactId>
            <executions>
              <execution>
                <id>style</id>
                <phase>validate</phase>
                <goals>
                  <goal>check</goal>
                </goals>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <artifactId>maven-compiler-plugin</artifactId>
            <configuration>
              <compilerArgs combine.children="append">
                <arg>-XDcompilePolicy=simple</arg>
                <arg>--should-stop=ifError=FLOW</arg>
                <arg>-Xdoclint:reference</arg>
                <arg>-Xdoclint/package:-dev.pharos.wire.proto.*</arg>
              </compilerArgs>
              <annotationProcessorPaths>
                <path>
                  <groupId>com.google.errorprone</groupId>
                  <artifactId>error_prone_core</artifactId>
                  <version>${errorprone.version}</version>
                </path>
                <path>
                  <groupId>com.uber.nullaway</groupId>
                  <artifactId>nullaway</artifactId>
                  <version>${nullaway.version}</version>
                </path>
              </annotationProcessorPaths>
            </configuration>
            <executions>
              <execution>
                <id>default-compile</id>
                <configuration>
                  <compilerArgs combine.children="append">
                    <arg>${errorprone} -Xep:NullAway:ERROR -XepOpt:NullAway:AnnotatedPackages=dev.pharos</arg>
                  </compilerArgs>
                </configuration>
              </execution>
              <execution>
                <id>default-testCompile</id>
                <configuration>
                  <compilerArgs combine.children="append">
                    <arg>${errorprone} -Xep:NullAway:OFF</arg>
                  </compilerArgs>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>

    <!-- mvn -Pquick package (or install): builds the programs and libraries without tests. -->
    <profile>
      <id>quick</id>
      <properties>
        <!-- The modules that applications use set this to false. -->
        <maven.javadoc.skip>true</maven.javadoc.skip>
        <maven.test.skip>true</maven.test.skip>
        <lint>none</lint>
        <maven.compiler.failOnWarning>false</maven.compiler.failOnWarning>
      </properties>
      <build>
        <!-- A separate directory, so that the normal build doesn't reuse classes that have warnings. -->
        <directory>${project.basedir}/target/quick</directory>
        <plugins>
          <!-- Maven would download the next two plugins even to skip them. -->
          <plugin>
            <artifactId>maven-enforcer-plugin</artifactId>
            <executions>
              <execution>
                <id>toolchain-and-dependencies</id>
                <phase>none</phase>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <artifactId>maven-surefire-plugin</artifactId>
            <executions>
              <execution>
                <id>default-test</id>
                <phase>none</phase>
              </execution>
            </executions>
          </plugin>
          <!-- Source jars, for the editors of users who install the libraries. The launchers' build ends before this
               phase. -->
          <plugin>
            <artifactId>maven-source-plugin</artifactId>
            <executions>
              <execution>
                <phase>verify</phase>
                <goals>
                  <goal>jar-no-fork</goal>
                </goals>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <artifactId>maven-javadoc-plugin</artifactId>
            <executions>
              <execution>
                <phase>verify</phase>
                <goals>
                  <goal>jar</goal>
                </goals>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>

    <!-- mvn -Pdist package: builds the packages in packaging/dist/target, and for each module its sources, Javadoc and SBOM.
         mvn -Pdist verify also tries the packages. Neither runs the tests of the other modules. -->
    <profile>
      <id>dist</id>
      <modules>
        <module>packaging/dist</module>
      </modules>
      <properties>
        <skipTests>true</skipTests>
      </properties>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-source-plugin</artifactId>
            <executions>
              <execution>
                <id>release-sources</id>
                <goals>
                  <goal>jar-no-fork</goal>
                </goals>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <artifactId>maven-javadoc-plugin</artifactId>
            <executions>
              <execution>
                <id>release-javadoc</id>
                <goals>
                  <goal>jar</goal>
                </goals>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <groupId>org.cyclonedx</groupId>
            <artifactId>cyclonedx-maven-plugin</artifactId>
            <executions>
              <execution>
                <phase>prepare-package</phase>
                <goals>
                  <goal>makeBom</goal>
                </goals>
                <configuration>
                  <outputFormat>json</outputFormat>
                  <outputName>sbom</outputName>
                  <includeProvidedScope>false</includeProvidedScope>
                  <skipNotDeployed>false</skipNotDeployed>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>

    <!-- mvn -Pdist,release verify: also signs the artifacts. packaging/release uses this profile. -->
    <profile>
      <id>release</id>
      <properties>
        <pharos.trial>false</pharos.trial>
      </properties>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-enforcer-plugin</artifactId>
            <executions>
              <execution>
                <id>release</id>
                <goals>
                  <goal>enforce</goal>
                </goals>
                <configuration>
                  <skip>${pharos.trial}</skip>
                  <rules>
                    <requireReleaseVersion />
                    <requireProperty>
                      <property>pharos.url</property>
                      <regex>(?!.*example\.org).*</regex>
                      <regexMessage>Set pharos.url and pharos.maintainer; see docs/internals/releasing.md.</regexMessage>
                    </requireProperty>
                  </rules>
                </configuration>
              </execution>
            </executions>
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
