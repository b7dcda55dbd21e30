<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>dev.banyan</groupId>
    <artifactId>banyan</artifactId>
    <version>${revision}</version>
  </parent>
  <artifactId>banyan-bench</artifactId>
  <name>Banyan bench</name>
  <description>The demo, the simulation commands and the benchmarks</description>

  <properties>
    <banyan.module>banyan.bench</banyan.module>
    <!-- A program, not a library. -->
    <maven.javadoc.skip>true</maven.javadoc.skip>
    <maven.source.skip>true</maven.source.skip>
    <maven.deploy.skip>${banyan.deploy.libraries-only}</maven.deploy.skip>
    <!-- More JVMs than processors: these tests mostly wait for nodes and processes. -->
    <banyan.test.forks>3</banyan.test.forks>
  </properties>

  <dependencies>
    <dependency>
      <groupId>dev.banyan</groupId>
      <artifactId>banyan-server</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.banyan</groupId>
      <artifactId>banyan-sim</artifactId>
    </dependency>
    <dependency>
      <groupId>org.hdrhistogram</groupId>
      <artifactId>HdrHistogram</artifactId>
    </dependency>
  </dependencies>

  <profiles>
    <!-- Quick builds compile no tests. -->
    <profile>
      <id>shared-tests</id>
      <activation>
        <property>
          <name>!banyan.quick</name>
        </property>
      </activation>
      <dependencies>
        <dependency>
          <groupId>dev.banyan</groupId>
          <artifactId>banyan-overlay</artifactId>
          <type>test-jar</type>
          <scope>test</scope>
        </dependency>
        <dependency>
          <groupId>dev.banyan</groupId>
          <artifactId>banyan-server</artifactId>
          <type>test-jar</type>
          <scope>test</scope>
        </dependency>
      </dependencies>
    </profile>
    <!-- The systems that bench fanout puts beside Banyan: nothing else needs their libraries. -->
    <profile>
      <id>peers</id>
      <dependencyManagement>
        <dependencies>
          <!-- Pekko and Aeron disagree. Pekko's remoting runs on Aeron's version, given access to jdk.internal.misc. -->
          <dependency>
            <groupId>org.agrona</groupId>
            <artifactId>agrona</artifactId>
            <version>2.7.2</version>
          </dependency>
        </dependencies>
      </dependencyManagement>
      <dependencies>
        <dependency>
          <groupId>org.jgroups</groupId>
          <artifactId>jgroups</artifactId>
          <version>5.5.9.Final</version>
        </dependency>
        <dependency>
          <groupId>io.aeron</groupId>
          <artifactId>aeron-driver</artifactId>
          <version>1.54.4</version>
        </dependency>
        <dependency>
          <groupId>io.nats</groupId>
          <artifactId>jnats</artifactId>
          <version>2.27.0</version>
          <exclusions>
            <!-- Only NKey authentication needs it, and it has the same classes as the server's Bouncy Castle. -->
            <exclusion>
              <groupId>org.bouncycastle</groupId>
              <artifactId>bcprov-lts8on</artifactId>
            </exclusion>
          </exclusions>
        </dependency>
      </dependencies>
      <build>
        <plugins>
          <plugin>
            <groupId>org.codehaus.mojo</groupId>
            <artifactId>build-helper-maven-plugin</artifactId>
            <version>3.9.1</version>
            <executions>
              <execution>
                <id>peers</id>
                <goals>
                  <goal>add-source</goal>
                </goals>
                <phase>generate-sources</phase>
                <configuration>
                  <sources>
                    <source>src/peers/java</source>
                  </sources>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
