<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.metastore</groupId>
    <artifactId>metastore</artifactId>
    <version>0.10.0-SNAPSHOT</version>
    <relativePath>../../../pom.xml</relativePath>
  </parent>

  <!-- The libraries that recipes.sh compares MetaStore with. This is no module, so the main build does not fetch them. -->
  <artifactId>metastore-recipes-benchmark</artifactId>

  <dependencies>
    <dependency>
      <groupId>org.apache.curator</groupId>
      <artifactId>curator-recipes</artifactId>
      <version>5.9.0</version>
    </dependency>
    <dependency>
      <groupId>org.apache.curator</groupId>
      <artifactId>curator-test</artifactId>
      <version>5.9.0</version>
    </dependency>
    <!-- The last release whose free edition has the CP subsystem. -->
    <dependency>
      <groupId>com.hazelcast</groupId>
      <artifactId>hazelcast</artifactId>
      <version>5.4.0</version>
    </dependency>
  </dependencies>

  <profiles>
    <profile>
      <!-- Needs ./mvnw -DskipTests install. -->
      <id>lint</id>
      <dependencies>
        <dependency>
          <groupId>io.metastore</groupId>
          <artifactId>metastore-api</artifactId>
          <version>${project.version}</version>
        </dependency>
        <!-- The classes of ZooKeeper have these annotations. -->
        <dependency>
          <groupId>com.github.spotbugs</groupId>
          <artifactId>spotbugs-annotations</artifactId>
          <version>4.10.5</version>
        </dependency>
      </dependencies>
    </profile>
  </profiles>
</project>
