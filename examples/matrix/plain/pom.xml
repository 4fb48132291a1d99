<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>example</groupId>
    <artifactId>matrix</artifactId>
    <version>1</version>
  </parent>

  <!-- metastore-app alone, with the plain libraries. -->
  <artifactId>plain</artifactId>
  <packaging>pom</packaging>

  <dependencies>
    <dependency>
      <groupId>io.metastore</groupId>
      <artifactId>metastore-app</artifactId>
      <version>${metastore.version}</version>
    </dependency>
    <dependency>
      <groupId>example</groupId>
      <artifactId>probe</artifactId>
      <version>1</version>
    </dependency>
  </dependencies>
</project>
