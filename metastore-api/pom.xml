<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.metastore</groupId>
    <artifactId>metastore</artifactId>
    <version>0.10.0-SNAPSHOT</version>
  </parent>

  <artifactId>metastore-api</artifactId>
  <name>MetaStore :: API</name>
  <description>The public API: the typed store interface, its errors, and the SPI for storage engines.</description>
</project>
