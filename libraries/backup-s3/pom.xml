<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.metastore</groupId>
    <artifactId>metastore</artifactId>
    <version>0.10.0-SNAPSHOT</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>metastore-backup-s3</artifactId>
  <name>MetaStore :: Backups in S3</name>
  <description>Buckets of Amazon S3 and of compatible stores as the target of backups.</description>

  <properties>
    <surefire.useModulePath>false</surefire.useModulePath>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.metastore</groupId>
      <artifactId>metastore-api</artifactId>
      <version>${project.version}</version>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-api</artifactId>
    </dependency>
    <!-- The SDK is optional, because it is in the jar. -->
    <dependency>
      <groupId>software.amazon.awssdk</groupId>
      <artifactId>s3</artifactId>
      <version>${aws-sdk.version}</version>
      <optional>true</optional>
      <exclusions>
        <exclusion>
          <groupId>software.amazon.awssdk</groupId>
          <artifactId>apache5-client</artifactId>
        </exclusion>
        <exclusion>
          <groupId>software.amazon.awssdk</groupId>
          <artifactId>netty-nio-client</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <!-- Exchanges the token of a Kubernetes service account for credentials. -->
      <groupId>software.amazon.awssdk</groupId>
      <artifactId>sts</artifactId>
      <version>${aws-sdk.version}</version>
      <optional>true</optional>
      <exclusions>
        <exclusion>
          <groupId>software.amazon.awssdk</groupId>
          <artifactId>apache5-client</artifactId>
        </exclusion>
        <exclusion>
          <groupId>software.amazon.awssdk</groupId>
          <artifactId>netty-nio-client</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>software.amazon.awssdk</groupId>
      <artifactId>url-connection-client</artifactId>
      <version>${aws-sdk.version}</version>
      <optional>true</optional>
    </dependency>
    <dependency>
      <groupId>io.metastore</groupId>
      <artifactId>metastore-test-support</artifactId>
      <version>${project.version}</version>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <artifactId>maven-jar-plugin</artifactId>
        <executions>
          <execution>
            <!-- A build that relocates nothing leaves no incomplete jar. -->
            <id>default-jar</id>
            <phase>${relocation.phase}</phase>
            <configuration>
              <!-- The jar of an earlier build is relocated already. A jar:jar by itself must keep that jar. -->
              <forceCreation>true</forceCreation>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <!-- The SDK's 32 automatic modules would slow every start, and a program may have another version of them. -->
        <artifactId>maven-shade-plugin</artifactId>
        <executions>
          <execution>
            <id>relocate</id>
            <configuration>
              <artifactSet>
                <includes>
                  <include>org.reactivestreams</include>
                  <include>software.amazon.awssdk</include>
                </includes>
              </artifactSet>
              <relocations combine.self="override">
                <relocation>
                  <pattern>org.reactivestreams</pattern>
                  <shadedPattern>io.metastore.s3.reactivestreams</shadedPattern>
                </relocation>
                <relocation>
                  <pattern>org.slf4j.LoggerFactory</pattern>
                  <shadedPattern>io.metastore.s3.SilentLoggers</shadedPattern>
                </relocation>
                <relocation>
                  <pattern>software.amazon.awssdk</pattern>
                  <shadedPattern>io.metastore.s3.sdk</shadedPattern>
                </relocation>
              </relocations>
              <transformers combine.children="append">
                <transformer implementation="org.apache.maven.plugins.shade.resource.AppendingTransformer">
                  <resource>META-INF/NOTICE.txt</resource>
                </transformer>
              </transformers>
              <filters combine.children="append">
                <filter>
                  <artifact>software.amazon.awssdk:*</artifact>
                  <excludes>
                    <!-- A program's own SDK would find these. -->
                    <exclude>META-INF/software.amazon.awssdk/**</exclude>
                    <!-- CredentialsHttpService takes its place. -->
                    <exclude>META-INF/services/software.amazon.awssdk.http.SdkHttpService</exclude>
                    <exclude>VersionInfo.java</exclude>
                    <exclude>mime.types</exclude>
                  </excludes>
                </filter>
              </filters>
              <!-- The SDK loads many classes by name. -->
              <minimizeJar>false</minimizeJar>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.moditect</groupId>
        <artifactId>moditect-maven-plugin</artifactId>
      </plugin>
      <plugin>
        <artifactId>maven-antrun-plugin</artifactId>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <!-- All integration tests are long. Failsafe would start a JVM to find that out. -->
      <id>quick</id>
      <properties>
        <skipITs>true</skipITs>
      </properties>
    </profile>
  </profiles>
</project>
