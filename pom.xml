<?xml version="1.0" encoding="UTF-8"?>
<!--
  The parent of all modules. overlay/docs/internals/build.md explains the build.

  Modules. The directory overlay/ is the library, and also holds the modules that are built on it.
    tree-builder                  Tree protocols and their actor
    overlay                       The library
    overlay/sim                   The simulated node
    overlay/server                The standalone node and its commands
    bench                         Demo, simulations and benchmarks
    overlay/dist                  Packages, and tests of whole processes
    overlay/bom                   Versions for applications
    overlay/slim                  The library without optional features (profile "checks")
    overlay/testkit               The JUnit 5 extension (profile "checks")
    overlay/spring-boot-starter   The Spring Boot starter (profile "checks")

  Profiles that you select with -P:
    lint           The formatter, Error Prone and NullAway
    long           The slow tests
    distribution   Javadoc and the packages; also activated by -DskipTests

  Profiles that activate themselves:
    checks         Dependency checks and the last three modules, unless the build is quick
    quick          The launcher's build: only the jars (-Dbanyan.quick=DIRECTORY)
    format         The formatter and compiler warnings as errors, on JDK 25
    many-seeds     The optimizing compiler, for long simulations (-Dbanyan.seeds=N)
    linux-locale   A UTF-8 locale for the tests
-->
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd" child.project.url.inherit.append.path="false">
  <modelVersion>4.0.0</modelVersion>

  <groupId>dev.banyan</groupId>
  <artifactId>banyan</artifactId>
  <version>${revision}</version>
  <packaging>pom</packaging>

  <name>Banyan</name>
  <description>Application-layer multicast overlay for the JVM</description>
  <url>${banyan.url}</url>
  <licenses>
    <license>
      <name>Apache-2.0</name>
      <url>https://www.apache.org/licenses/LICENSE-2.0</url>
    </license>
  </licenses>
  <developers>
    <developer>
      <name>${banyan.maintainer.name}</name>
      <email>${banyan.maintainer.email}</email>
    </developer>
  </developers>
  <scm child.scm.connection.inherit.append.path="false" child.scm.url.inherit.append.path="false">
    <connection>${banyan.scm}</connection>
    <url>${banyan.url}</url>
  </scm>

  <modules>
    <module>tree-builder</module>
    <module>overlay</module>
    <module>overlay/bom</module>
    <module>overlay/sim</module>
    <module>overlay/server</module>
    <module>bench</module>
    <module>overlay/dist</module>
  </modules>

  <properties>
    <!-- The version of all artifacts. VersionCopiesTest copies it to the chart and the manual. -->
    <revision>0.4.0</revision>
    <!-- The latest release, with which the profile "released-api" compares the libraries. -->
    <baseline.commit>65136ce6</baseline.commit>
    <baseline.version>0.3.0</baseline.version>
    <baseline.directory>integrations</baseline.directory>
    <!-- The publisher's details, which .ci/build-release takes as options. -->
    <banyan.url />
    <banyan.scm />
    <banyan.maintainer.name />
    <banyan.maintainer.email />
    <!-- A release publishes only the modules that have a public API. -->
    <banyan.deploy.libraries-only>false</banyan.deploy.libraries-only>
    <!-- A module's name on the module path. It is the one that Java derives from the jar's file name, and which programs require. -->
    <banyan.module>banyan.parent</banyan.module>
    <banyan.root>${maven.multiModuleProjectDirectory}</banyan.root>
    <maven.compiler.release>25</maven.compiler.release>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <project.build.outputTimestamp>2026-01-01T00:00:00Z</project.build.outputTimestamp>
    <pekko.version>1.7.0</pekko.version>
    <pekko-http.version>1.4.2</pekko-http.version>
    <netty.version>4.2.22.Final</netty.version>
    <!-- The version that applications may supply, as Spring Boot 3.5 does. Links are tested with it too. -->
    <older-netty.version>4.1.135.Final</older-netty.version>
    <jackson.version>2.23.1</jackson.version>
    <!-- The bundled copy runs on the application's Jackson, so it is of the oldest supported line. -->
    <jackson-cbor.version>2.18.13</jackson-cbor.version>
    <micrometer.version>1.18.1</micrometer.version>
    <prometheus.version>1.10.0</prometheus.version>
    <errorprone.version>2.54.0</errorprone.version>
    <nullaway.version>0.14.4</nullaway.version>
    <palantir.version>2.103.0</palantir.version>
    <!-- Pekko and Netty use Unsafe and native libraries, about which the JVM would warn. -->
    <banyan.jvm.access>--sun-misc-unsafe-memory-access=allow --enable-native-access=ALL-UNNAMED</banyan.jvm.access>
    <!-- Further options for the test JVMs. -->
    <banyan.jvm.args />
    <banyan.javac.concat>-XDstringConcat=inline</banyan.javac.concat>
    <!-- Most test JVMs end before the optimizing compiler pays off, and call most methods too rarely to compile them at all. -->
    <banyan.jvm.compiler>-XX:TieredStopAtLevel=1 -XX:CompileThresholdScaling=4 -XX:ReservedCodeCacheSize=160m</banyan.jvm.compiler>
    <!-- Only the profile "lint" checks the format. -->
    <banyan.format.phase>none</banyan.format.phase>
    <!-- Only the profile "distribution" builds Javadoc and the packages. -->
    <banyan.javadoc.phase>none</banyan.javadoc.phase>
    <banyan.package-files.phase>none</banyan.package-files.phase>
    <banyan.packages.phase>none</banyan.packages.phase>
    <banyan.package-tests.phase>none</banyan.package-tests.phase>
    <banyan.build.directory>target</banyan.build.directory>
    <banyan.test.forks>2</banyan.test.forks>
    <banyan.test.quiet>true</banyan.test.quiet>
    <banyan.test.logging>${project.basedir}/src/test/logging</banyan.test.logging>
    <!-- The tags of the tests that only .ci/release runs. -->
    <banyan.release.tests>extended | benchmark | measured | systemd | kubernetes | manual | platforms</banyan.release.tests>
    <!-- A test tagged "smoke" runs although its class is tagged "long". -->
    <banyan.excluded.tests>(long &amp; !smoke) | ${banyan.release.tests}</banyan.excluded.tests>
  </properties>

  <dependencyManagement>
    <dependencies>
      <dependency>
        <groupId>org.apache.pekko</groupId>
        <artifactId>pekko-bom_2.13</artifactId>
        <version>${pekko.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>com.fasterxml.jackson</groupId>
        <artifactId>jackson-bom</artifactId>
        <version>${jackson.version}</version>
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
        <groupId>io.opentelemetry</groupId>
        <artifactId>opentelemetry-bom</artifactId>
        <version>1.69.1</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>org.bouncycastle</groupId>
        <artifactId>bc-jdk18on-bom</artifactId>
        <version>1.87</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>org.junit</groupId>
        <artifactId>junit-bom</artifactId>
        <version>5.14.5</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>dev.banyan</groupId>
        <artifactId>banyan-tree-builder</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.banyan</groupId>
        <artifactId>banyan-overlay</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.banyan</groupId>
        <artifactId>banyan-testkit</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.banyan</groupId>
        <artifactId>banyan-sim</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.banyan</groupId>
        <artifactId>banyan-server</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.banyan</groupId>
        <artifactId>banyan-bench</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.banyan</groupId>
        <artifactId>banyan-tree-builder</artifactId>
        <version>${project.version}</version>
        <type>test-jar</type>
      </dependency>
      <dependency>
        <groupId>dev.banyan</groupId>
        <artifactId>banyan-overlay</artifactId>
        <version>${project.version}</version>
        <type>test-jar</type>
      </dependency>
      <dependency>
        <groupId>dev.banyan</groupId>
        <artifactId>banyan-server</artifactId>
        <version>${project.version}</version>
        <type>test-jar</type>
      </dependency>
      <dependency>
        <groupId>com.fasterxml.jackson.dataformat</groupId>
        <artifactId>jackson-dataformat-cbor</artifactId>
        <version>${jackson-cbor.version}</version>
      </dependency>
      <!-- Pekko's own dependencies disagree about these two; the newer one, which Pekko itself asks for, serves all. -->
      <dependency>
        <groupId>org.scala-lang</groupId>
        <artifactId>scala-library</artifactId>
        <version>2.13.18</version>
      </dependency>
      <dependency>
        <groupId>com.typesafe</groupId>
        <artifactId>config</artifactId>
        <version>1.4.10</version>
      </dependency>
      <dependency>
        <groupId>org.jspecify</groupId>
        <artifactId>jspecify</artifactId>
        <version>1.0.1</version>
      </dependency>
      <dependency>
        <groupId>org.apache.pekko</groupId>
        <artifactId>pekko-http_2.13</artifactId>
        <version>${pekko-http.version}</version>
      </dependency>
      <dependency>
        <groupId>info.picocli</groupId>
        <artifactId>picocli</artifactId>
        <version>4.7.7</version>
      </dependency>
      <dependency>
        <groupId>me.tongfei</groupId>
        <artifactId>progressbar</artifactId>
        <version>0.10.2</version>
      </dependency>
      <dependency>
        <groupId>ch.qos.logback</groupId>
        <artifactId>logback-classic</artifactId>
        <version>1.6.10</version>
      </dependency>
      <dependency>
        <groupId>org.xerial</groupId>
        <artifactId>sqlite-jdbc</artifactId>
        <version>3.55.0.0</version>
      </dependency>
      <dependency>
        <groupId>com.github.luben</groupId>
        <artifactId>zstd-jni</artifactId>
        <version>1.6.0-3</version>
      </dependency>
      <dependency>
        <groupId>org.apache.httpcomponents.client5</groupId>
        <artifactId>httpclient5</artifactId>
        <version>5.7</version>
      </dependency>
      <dependency>
        <groupId>org.slf4j</groupId>
        <artifactId>slf4j-api</artifactId>
        <version>2.0.20</version>
      </dependency>
      <!-- Micrometer's Prometheus registry writes with it as well. -->
      <dependency>
        <groupId>io.prometheus</groupId>
        <artifactId>prometheus-metrics-exposition-textformats</artifactId>
        <version>${prometheus.version}</version>
      </dependency>
      <dependency>
        <groupId>io.prometheus</groupId>
        <artifactId>prometheus-metrics-instrumentation-jvm</artifactId>
        <version>${prometheus.version}</version>
        <exclusions>
          <!-- Only exemplars need it. -->
          <exclusion>
            <groupId>io.prometheus</groupId>
            <artifactId>prometheus-metrics-tracer-initializer</artifactId>
          </exclusion>
        </exclusions>
      </dependency>
      <dependency>
        <groupId>io.micrometer</groupId>
        <artifactId>micrometer-core</artifactId>
        <version>${micrometer.version}</version>
      </dependency>
      <dependency>
        <groupId>io.micrometer</groupId>
        <artifactId>micrometer-registry-prometheus</artifactId>
        <version>${micrometer.version}</version>
      </dependency>
      <dependency>
        <groupId>com.nimbusds</groupId>
        <artifactId>nimbus-jose-jwt</artifactId>
        <version>10.11.2</version>
      </dependency>
      <!-- What the console's page uses in the browser. -->
      <dependency>
        <groupId>org.webjars.npm</groupId>
        <artifactId>d3-hierarchy</artifactId>
        <version>3.1.3</version>
      </dependency>
      <dependency>
        <groupId>org.webjars.npm</groupId>
        <artifactId>uplot</artifactId>
        <version>1.6.30</version>
      </dependency>
      <dependency>
        <groupId>org.seleniumhq.selenium</groupId>
        <artifactId>selenium-chrome-driver</artifactId>
        <version>4.55.0</version>
        <exclusions>
          <!-- AssertJ has another version, which does. -->
          <exclusion>
            <groupId>net.bytebuddy</groupId>
            <artifactId>byte-buddy</artifactId>
          </exclusion>
        </exclusions>
      </dependency>
      <dependency>
        <groupId>org.hdrhistogram</groupId>
        <artifactId>HdrHistogram</artifactId>
        <version>2.2.2</version>
      </dependency>
      <dependency>
        <groupId>org.assertj</groupId>
        <artifactId>assertj-core</artifactId>
        <version>3.27.7</version>
      </dependency>
      <dependency>
        <groupId>org.awaitility</groupId>
        <artifactId>awaitility</artifactId>
        <version>4.4.1</version>
      </dependency>
      <dependency>
        <groupId>com.tngtech.archunit</groupId>
        <artifactId>archunit-junit5</artifactId>
        <version>1.5.1</version>
      </dependency>
      <dependency>
        <groupId>org.apache.commons</groupId>
        <artifactId>commons-compress</artifactId>
        <version>1.28.0</version>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <dependencies>
    <dependency>
      <groupId>org.jspecify</groupId>
      <artifactId>jspecify</artifactId>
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
    <dependency>
      <groupId>org.awaitility</groupId>
      <artifactId>awaitility</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.junit.platform</groupId>
      <artifactId>junit-platform-launcher</artifactId>
      <scope>test</scope>
    </dependency>
    <!-- The bundled libraries. Before the phase "package", tests run on classes that still use their original names. -->
    <dependency>
      <groupId>com.fasterxml.jackson.dataformat</groupId>
      <artifactId>jackson-dataformat-cbor</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>com.fasterxml.jackson.datatype</groupId>
      <artifactId>jackson-datatype-jdk8</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>com.fasterxml.jackson.module</groupId>
      <artifactId>jackson-module-parameter-names</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>com.fasterxml.jackson.module</groupId>
      <artifactId>jackson-module-scala_2.13</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.apache.httpcomponents.client5</groupId>
      <artifactId>httpclient5</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <directory>${banyan.build.directory}</directory>
    <resources>
      <resource>
        <directory>src/main/resources</directory>
      </resource>
      <resource>
        <directory>src/main/filtered</directory>
        <filtering>true</filtering>
      </resource>
      <resource>
        <directory>${banyan.root}</directory>
        <targetPath>META-INF</targetPath>
        <includes>
          <include>LICENSE</include>
        </includes>
      </resource>
    </resources>
    <pluginManagement>
      <plugins>
        <plugin>
          <artifactId>maven-clean-plugin</artifactId>
          <version>3.5.0</version>
        </plugin>
        <plugin>
          <artifactId>maven-enforcer-plugin</artifactId>
          <version>3.8.0</version>
        </plugin>
        <plugin>
          <groupId>com.diffplug.spotless</groupId>
          <artifactId>spotless-maven-plugin</artifactId>
          <version>3.12.0</version>
          <configuration>
            <java>
              <includes>
                <include>src/*/java/**/*.java</include>
              </includes>
              <palantirJavaFormat>
                <version>${palantir.version}</version>
              </palantirJavaFormat>
              <removeUnusedImports />
            </java>
          </configuration>
        </plugin>
        <plugin>
          <artifactId>maven-resources-plugin</artifactId>
          <version>3.5.0</version>
        </plugin>
        <plugin>
          <artifactId>maven-compiler-plugin</artifactId>
          <version>3.16.0</version>
        </plugin>
        <plugin>
          <artifactId>maven-surefire-plugin</artifactId>
          <version>3.7.0</version>
        </plugin>
        <plugin>
          <artifactId>maven-jar-plugin</artifactId>
          <version>3.5.1</version>
          <configuration>
            <archive>
              <manifestEntries>
                <Automatic-Module-Name>${banyan.module}</Automatic-Module-Name>
              </manifestEntries>
            </archive>
          </configuration>
        </plugin>
        <!-- Bundles the libraries that frameworks detect on the class path, under other names. They are optional dependencies. -->
        <plugin>
          <artifactId>maven-shade-plugin</artifactId>
          <version>3.6.2</version>
          <configuration>
            <createDependencyReducedPom>false</createDependencyReducedPom>
            <!-- Outside dev.banyan, so that Banyan's log level does not apply to them. -->
            <relocations>
              <relocation>
                <pattern>com.fasterxml.jackson.dataformat.cbor</pattern>
                <shadedPattern>banyan.shaded.com.fasterxml.jackson.dataformat.cbor</shadedPattern>
              </relocation>
              <relocation>
                <pattern>com.fasterxml.jackson.datatype.jdk8</pattern>
                <shadedPattern>banyan.shaded.com.fasterxml.jackson.datatype.jdk8</shadedPattern>
              </relocation>
              <relocation>
                <pattern>com.fasterxml.jackson.module.paramnames</pattern>
                <shadedPattern>banyan.shaded.com.fasterxml.jackson.module.paramnames</shadedPattern>
              </relocation>
              <relocation>
                <pattern>com.fasterxml.jackson.module.scala</pattern>
                <shadedPattern>banyan.shaded.com.fasterxml.jackson.module.scala</shadedPattern>
              </relocation>
              <!-- These loggers print credentials, so they keep the names under which configurations disable them.
                   The first matching relocation applies. "excludes" would match globs against every name, which is slow. -->
              <relocation>
                <pattern>org.apache.hc.client5.http.headers</pattern>
                <shadedPattern>org.apache.hc.client5.http.headers</shadedPattern>
              </relocation>
              <relocation>
                <pattern>org.apache.hc.client5.http.wire</pattern>
                <shadedPattern>org.apache.hc.client5.http.wire</shadedPattern>
              </relocation>
              <relocation>
                <pattern>org.apache.hc</pattern>
                <shadedPattern>banyan.shaded.org.apache.hc</shadedPattern>
              </relocation>
              <relocation>
                <pattern>org.publicsuffix</pattern>
                <shadedPattern>banyan.shaded.org.publicsuffix</shadedPattern>
              </relocation>
            </relocations>
            <!-- Service files would register the copies with the application. Each module's own NOTICE covers what it bundles. -->
            <filters>
              <filter>
                <artifact>com.fasterxml.jackson.*:*</artifact>
                <excludes>
                  <exclude>META-INF/*</exclude>
                  <exclude>META-INF/services/**</exclude>
                  <exclude>META-INF/versions/**</exclude>
                </excludes>
              </filter>
              <filter>
                <artifact>org.apache.httpcomponents.*:*</artifact>
                <excludes>
                  <exclude>META-INF/*</exclude>
                  <exclude>META-INF/services/**</exclude>
                  <exclude>META-INF/versions/**</exclude>
                </excludes>
              </filter>
            </filters>
          </configuration>
          <executions>
            <execution>
              <goals>
                <goal>shade</goal>
              </goals>
            </execution>
          </executions>
        </plugin>
        <plugin>
          <artifactId>maven-dependency-plugin</artifactId>
          <version>3.11.0</version>
        </plugin>
        <plugin>
          <artifactId>maven-source-plugin</artifactId>
          <version>3.5.0</version>
        </plugin>
        <plugin>
          <artifactId>maven-assembly-plugin</artifactId>
          <version>3.8.0</version>
        </plugin>
        <plugin>
          <groupId>org.codehaus.mojo</groupId>
          <artifactId>exec-maven-plugin</artifactId>
          <version>3.8.1</version>
        </plugin>
        <plugin>
          <groupId>org.vafer</groupId>
          <artifactId>jdeb</artifactId>
          <version>1.15</version>
        </plugin>
        <plugin>
          <groupId>com.github.siom79.japicmp</groupId>
          <artifactId>japicmp-maven-plugin</artifactId>
          <version>1.1.0</version>
          <dependencies>
            <!-- The plugin's own Groovy cannot read the classes of Java 25. -->
            <dependency>
              <groupId>org.apache.groovy</groupId>
              <artifactId>groovy-jsr223</artifactId>
              <version>5.1.3</version>
            </dependency>
          </dependencies>
          <configuration>
            <newVersion>
              <file>
                <path>${project.build.directory}/${project.build.finalName}.jar</path>
              </file>
            </newVersion>
            <parameter>
              <onlyModified>true</onlyModified>
              <ignoreMissingOldVersion>false</ignoreMissingOldVersion>
              <breakBuildOnBinaryIncompatibleModifications>true</breakBuildOnBinaryIncompatibleModifications>
              <breakBuildOnSourceIncompatibleModifications>true</breakBuildOnSourceIncompatibleModifications>
              <postAnalysisScript>${banyan.root}/overlay/src/test/api/documented-uses.groovy</postAnalysisScript>
            </parameter>
          </configuration>
          <executions>
            <execution>
              <id>api-of-latest-release</id>
              <goals>
                <goal>cmp</goal>
              </goals>
              <phase>verify</phase>
              <configuration>
                <oldVersion>
                  <file>
                    <path>${banyan.former}/${baseline.commit}/${baseline.directory}/${project.artifactId}-${baseline.version}.jar</path>
                  </file>
                </oldVersion>
              </configuration>
            </execution>
          </executions>
        </plugin>
        <plugin>
          <artifactId>maven-javadoc-plugin</artifactId>
          <version>3.12.0</version>
          <configuration>
            <!-- Otherwise a jar's module name makes the plugin treat all dependencies as modules. -->
            <legacyMode>true</legacyMode>
          </configuration>
        </plugin>
        <plugin>
          <groupId>org.codehaus.mojo</groupId>
          <artifactId>flatten-maven-plugin</artifactId>
          <version>1.10.2</version>
        </plugin>
        <plugin>
          <groupId>io.github.git-commit-id</groupId>
          <artifactId>git-commit-id-maven-plugin</artifactId>
          <version>10.1.1</version>
        </plugin>
        <!-- The SBOM of the packages. It aggregates the modules, because the bundled libraries are no dependencies of overlay/dist. -->
        <plugin>
          <groupId>org.cyclonedx</groupId>
          <artifactId>cyclonedx-maven-plugin</artifactId>
          <version>2.9.3</version>
          <configuration>
            <skipNotDeployed>false</skipNotDeployed>
            <projectType>application</projectType>
            <includeProvidedScope>false</includeProvidedScope>
            <excludeArtifactId>banyan-bom,banyan-dist,banyan-overlay-slim,banyan-testkit,banyan-spring-boot-starter</excludeArtifactId>
            <outputReactorProjects>false</outputReactorProjects>
            <outputFormat>json</outputFormat>
            <outputDirectory>${banyan.root}/target/packages</outputDirectory>
            <outputName>banyan-${project.version}.cdx</outputName>
            <skipAttach>true</skipAttach>
          </configuration>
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
      </plugins>
    </pluginManagement>
    <plugins>
      <plugin>
        <artifactId>maven-compiler-plugin</artifactId>
        <configuration>
          <parameters>true</parameters>
          <compilerArgs>
            <!-- String concatenation by invokedynamic is linked at first use, which slows short commands and start-up. -->
            <arg>${banyan.javac.concat}</arg>
          </compilerArgs>
        </configuration>
      </plugin>
      <plugin>
        <artifactId>maven-surefire-plugin</artifactId>
        <configuration>
          <!-- With the default metaspace size, class loading causes several full collections in each JVM. -->
          <argLine>${banyan.jvm.compiler} -XX:+UseSerialGC -XX:MetaspaceSize=256m ${banyan.jvm.access} ${banyan.jvm.args}</argLine>
          <excludedGroups>${banyan.excluded.tests}</excludedGroups>
          <forkCount>${banyan.test.forks}</forkCount>
          <!-- Tests provoke warnings on purpose. Their output is in target/surefire-reports. -->
          <redirectTestOutputToFile>${banyan.test.quiet}</redirectTestOutputToFile>
          <!-- Outside the test resources, which other modules share, so that it applies only to its own module. -->
          <additionalClasspathElements>
            <element>${banyan.test.logging}</element>
          </additionalClasspathElements>
          <trimStackTrace>false</trimStackTrace>
        </configuration>
      </plugin>
      <!-- After the phase "package", where the launcher's build ends. -->
      <plugin>
        <artifactId>maven-source-plugin</artifactId>
        <executions>
          <execution>
            <id>sources</id>
            <goals>
              <goal>jar-no-fork</goal>
            </goals>
            <phase>verify</phase>
          </execution>
        </executions>
      </plugin>
      <!-- Installed and deployed POMs contain the version and the publisher's details instead of their properties. -->
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>flatten-maven-plugin</artifactId>
        <configuration>
          <flattenMode>resolveCiFriendliesOnly</flattenMode>
          <updatePomFile>true</updatePomFile>
          <outputDirectory>${project.build.directory}</outputDirectory>
          <pomElements>
            <url>expand</url>
            <scm>expand</scm>
            <developers>expand</developers>
          </pomElements>
        </configuration>
        <executions>
          <execution>
            <id>published-pom</id>
            <goals>
              <goal>flatten</goal>
            </goals>
            <phase>verify</phase>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-clean-plugin</artifactId>
        <inherited>false</inherited>
        <configuration>
          <!-- Nodes started by the launcher run from target/banyan: cleaning must not pull their classes away. -->
          <excludeDefaultDirectories>true</excludeDefaultDirectories>
          <filesets>
            <fileset>
              <directory>${project.build.directory}</directory>
              <excludes>
                <exclude>banyan/**</exclude>
              </excludes>
            </fileset>
          </filesets>
        </configuration>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <id>many-seeds</id>
      <activation>
        <property>
          <name>banyan.seeds</name>
        </property>
      </activation>
      <properties>
        <banyan.jvm.compiler />
      </properties>
    </profile>

    <!-- Dependency checks and Javadoc; active in every build except quick ones. -->
    <profile>
      <id>checks</id>
      <activation>
        <property>
          <name>!banyan.quick</name>
        </property>
      </activation>
      <modules>
        <module>overlay/slim</module>
        <module>overlay/testkit</module>
        <module>overlay/spring-boot-starter</module>
      </modules>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-enforcer-plugin</artifactId>
            <executions>
              <execution>
                <id>build-environment</id>
                <goals>
                  <goal>enforce</goal>
                </goals>
                <configuration>
                  <rules>
                    <requireJavaVersion>
                      <version>[25,)</version>
                    </requireJavaVersion>
                    <requireMavenVersion>
                      <version>[3.10,)</version>
                    </requireMavenVersion>
                    <requirePluginVersions />
                    <dependencyConvergence />
                  </rules>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <artifactId>maven-resources-plugin</artifactId>
            <executions>
              <execution>
                <id>licence-of-javadoc</id>
                <goals>
                  <goal>copy-resources</goal>
                </goals>
                <phase>package</phase>
                <configuration>
                  <outputDirectory>${project.build.directory}/reports/apidocs/META-INF</outputDirectory>
                  <resources>
                    <resource>
                      <directory>${banyan.root}</directory>
                      <includes>
                        <include>LICENSE</include>
                      </includes>
                    </resource>
                  </resources>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <artifactId>maven-javadoc-plugin</artifactId>
            <executions>
              <execution>
                <id>javadoc</id>
                <goals>
                  <goal>jar</goal>
                </goals>
                <phase>${banyan.javadoc.phase}</phase>
                <configuration>
                  <doclint>all,-missing</doclint>
                  <quiet>true</quiet>
                  <additionalJOptions>-J-XX:TieredStopAtLevel=1,-J-XX:+UseSerialGC</additionalJOptions>
                  <notimestamp>true</notimestamp>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <!-- Checks that run only on JDK 25: the formatter depends on javac's internals, and newer compilers add warnings of their own. -->
    <profile>
      <id>format</id>
      <activation>
        <jdk>[25,26)</jdk>
        <property>
          <name>!banyan.quick</name>
        </property>
      </activation>
      <properties>
        <maven.compiler.failOnWarning>true</maven.compiler.failOnWarning>
      </properties>
      <build>
        <plugins>
          <plugin>
            <groupId>com.diffplug.spotless</groupId>
            <artifactId>spotless-maven-plugin</artifactId>
            <executions>
              <execution>
                <goals>
                  <goal>check</goal>
                </goals>
                <phase>${banyan.format.phase}</phase>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <!-- Without a locale, as in a container, Java accepts only ASCII in file names. The launcher sets the same one. -->
    <profile>
      <id>linux-locale</id>
      <activation>
        <os>
          <name>linux</name>
        </os>
      </activation>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-surefire-plugin</artifactId>
            <configuration>
              <environmentVariables>
                <LC_ALL>C.UTF-8</LC_ALL>
              </environmentVariables>
            </configuration>
          </plugin>
        </plugins>
      </build>
    </profile>
    <!-- Adds the slow tests. Modules add further runs, such as one on an older Netty. -->
    <profile>
      <id>long</id>
      <properties>
        <banyan.excluded.tests>${banyan.release.tests}</banyan.excluded.tests>
      </properties>
    </profile>
    <!-- Adds Javadoc, the archives and the Debian package. A build without tests is run for these, so it includes them. -->
    <profile>
      <id>distribution</id>
      <activation>
        <property>
          <name>skipTests</name>
        </property>
      </activation>
      <properties>
        <banyan.javadoc.phase>verify</banyan.javadoc.phase>
        <banyan.package-files.phase>prepare-package</banyan.package-files.phase>
        <banyan.packages.phase>package</banyan.packages.phase>
        <banyan.package-tests.phase>integration-test</banyan.package-tests.phase>
      </properties>
    </profile>
    <!-- Adds the static checks: the formatter and Error Prone on all code, and NullAway on the main sources. -->
    <profile>
      <id>lint</id>
      <properties>
        <banyan.format.phase>process-sources</banyan.format.phase>
      </properties>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-compiler-plugin</artifactId>
            <configuration>
              <compilerArgs>
                <arg>${banyan.javac.concat}</arg>
                <arg>-XDcompilePolicy=simple</arg>
                <arg>--should-stop=ifError=FLOW</arg>
                <arg>-XDaddTypeAnnotationsToSymbol=true</arg>
                <arg>-Xplugin:ErrorProne -Xep:NullAway:ERROR -XepOpt:NullAway:OnlyNullMarked=true -XepOpt:NullAway:JSpecifyMode=true</arg>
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
                <id>default-testCompile</id>
                <configuration>
                  <compilerArgs combine.self="override">
                    <arg>${banyan.javac.concat}</arg>
                    <arg>-XDcompilePolicy=simple</arg>
                    <arg>--should-stop=ifError=FLOW</arg>
                    <!-- Tests pass null on purpose and initialize fields late, so NullAway is off for them. -->
                    <arg>-Xplugin:ErrorProne -Xep:NullAway:OFF -XepOpt:NullAway:OnlyNullMarked=true</arg>
                  </compilerArgs>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <!-- The build of the launcher and of whoever only wants the library: neither tests nor checks, all output below
         -Dbanyan.quick=DIRECTORY, so that it touches no other build. -->
    <profile>
      <id>quick</id>
      <activation>
        <property>
          <name>banyan.quick</name>
        </property>
      </activation>
      <properties>
        <maven.test.skip>true</maven.test.skip>
        <maven.compiler.proc>none</maven.compiler.proc>
      </properties>
      <build>
        <directory>${banyan.quick}/${project.artifactId}</directory>
      </build>
    </profile>
  </profiles>
</project>
