<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <!-- Programs that have MetaStore beside other versions of its libraries. MatrixIT builds and runs them. -->
  <groupId>example</groupId>
  <artifactId>matrix</artifactId>
  <version>1</version>
  <packaging>pom</packaging>

  <modules>
    <module>quarkus</module>
    <module>boot-3</module>
    <module>boot-4</module>
    <module>boot-3-client</module>
    <module>grpc</module>
    <module>kafka-streams</module>
    <module>ratis</module>
    <module>flink</module>
    <module>plain</module>
    <module>client</module>
    <module>probe</module>
  </modules>

  <properties>
    <maven.compiler.release>25</maven.compiler.release>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <metastore.version>0.10.0-SNAPSHOT</metastore.version>
    <boot-3.version>3.5.16</boot-3.version>
    <boot-4.version>4.2.1</boot-4.version>
    <!-- A release with long-term support and Netty 4.1, which differs from ours. -->
    <quarkus.version>3.33.2</quarkus.version>
  </properties>

  <build>
    <plugins>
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
      </plugin>
      <plugin>
        <artifactId>maven-dependency-plugin</artifactId>
        <version>3.11.0</version>
        <executions>
          <execution>
            <phase>package</phase>
            <goals>
              <goal>build-classpath</goal>
            </goals>
            <configuration>
              <includeScope>runtime</includeScope>
              <outputFile>${project.build.directory}/class-path.txt</outputFile>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
