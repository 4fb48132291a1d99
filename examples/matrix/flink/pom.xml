<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>example</groupId>
    <artifactId>matrix</artifactId>
    <version>1</version>
  </parent>

  <!-- Flink's RocksDB. -->
  <artifactId>flink</artifactId>
  <packaging>pom</packaging>

  <dependencies>
    <dependency>
      <groupId>com.ververica</groupId>
      <artifactId>frocksdbjni</artifactId>
      <version>8.10.0-ververica-1.0</version>
    </dependency>
  </dependencies>
</project>
