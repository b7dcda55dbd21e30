<?xml version="1.0" encoding="UTF-8"?>
<!-- Resolves Jib for RegistryClientsTest, which runs it in a process of its own. Its dependencies conflict with Banyan's. -->
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>dev.banyan</groupId>
  <artifactId>jib-class-path</artifactId>
  <version>1</version>
  <packaging>pom</packaging>
  <dependencies>
    <dependency>
      <groupId>com.google.cloud.tools</groupId>
      <artifactId>jib-core</artifactId>
      <version>0.28.1</version>
    </dependency>
  </dependencies>
</project>
