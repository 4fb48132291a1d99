<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.metastore</groupId>
    <artifactId>metastore</artifactId>
    <version>0.3.0-SNAPSHOT</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>

  <artifactId>metastore-spring-boot-starter</artifactId>
  <name>MetaStore :: Spring Boot starter</name>
  <description>A store, configuration, locks, health and metrics for Spring Boot 3.5 and 4.</description>

  <properties>
    <!-- All tests are long, because they need the relocated jar. -->
    <skipTests>${quick}</skipTests>
    <surefire.useModulePath>false</surefire.useModulePath>
    <boot4.skip>true</boot4.skip>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.metastore</groupId>
      <artifactId>metastore-embedded</artifactId>
      <version>${project.version}</version>
    </dependency>
    <dependency>
      <groupId>io.metastore</groupId>
      <artifactId>metastore-store-rocksdb</artifactId>
      <version>${project.version}</version>
    </dependency>
    <!-- The application's parent or BOM replaces this version. -->
    <dependency>
      <groupId>org.springframework.boot</groupId>
      <artifactId>spring-boot-starter</artifactId>
      <version>${spring-boot-3.version}</version>
    </dependency>

    <!-- Used if the application has them. -->
    <dependency>
      <groupId>org.springframework.boot</groupId>
      <artifactId>spring-boot-starter-actuator</artifactId>
      <version>${spring-boot-3.version}</version>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <groupId>org.springframework.boot</groupId>
      <artifactId>spring-boot-starter-integration</artifactId>
      <version>${spring-boot-3.version}</version>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <groupId>org.springframework.boot</groupId>
      <artifactId>spring-boot-test</artifactId>
      <version>${spring-boot-3.version}</version>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <groupId>org.springframework.boot</groupId>
      <artifactId>spring-boot-health</artifactId>
      <version>${spring-boot-4.version}</version>
      <scope>provided</scope>
      <exclusions>
        <exclusion>
          <groupId>*</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>io.metastore</groupId>
      <artifactId>metastore-junit</artifactId>
      <version>${project.version}</version>
      <scope>provided</scope>
      <exclusions>
        <exclusion>
          <groupId>io.metastore</groupId>
          <artifactId>metastore-app</artifactId>
        </exclusion>
        <exclusion>
          <groupId>io.metastore</groupId>
          <artifactId>metastore-raft</artifactId>
        </exclusion>
        <exclusion>
          <groupId>io.metastore</groupId>
          <artifactId>metastore-client</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <!-- The compiler warns without the annotations of Spring's class files. -->
    <dependency>
      <groupId>com.google.code.findbugs</groupId>
      <artifactId>jsr305</artifactId>
      <version>${jsr305.version}</version>
      <scope>provided</scope>
    </dependency>

    <dependency>
      <groupId>org.springframework.boot</groupId>
      <artifactId>spring-boot-starter-validation</artifactId>
      <version>${spring-boot-3.version}</version>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <artifactId>maven-compiler-plugin</artifactId>
        <configuration>
          <!-- Writes the metadata for IDEs. -->
          <proc>full</proc>
          <annotationProcessorPaths combine.children="append">
            <path>
              <groupId>org.springframework.boot</groupId>
              <artifactId>spring-boot-configuration-processor</artifactId>
              <version>${spring-boot-3.version}</version>
            </path>
          </annotationProcessorPaths>
        </configuration>
      </plugin>
      <plugin>
        <artifactId>maven-jar-plugin</artifactId>
        <configuration>
          <archive>
            <manifestEntries>
              <Automatic-Module-Name>io.metastore.spring</Automatic-Module-Name>
            </manifestEntries>
          </archive>
        </configuration>
      </plugin>
      <plugin>
        <artifactId>maven-failsafe-plugin</artifactId>
        <configuration>
          <classpathDependencyExcludes>org.springframework.boot:spring-boot-health</classpathDependencyExcludes>
        </configuration>
        <executions>
          <execution>
            <!-- The same jar and the same tests, with the libraries of Boot 4. -->
            <id>boot-4</id>
            <goals>
              <goal>integration-test</goal>
            </goals>
            <configuration>
              <skip>${boot4.skip}</skip>
              <groups combine.self="override"/>
              <excludedGroups combine.self="override"/>
              <includes>**/*Test,**/*IT</includes>
              <reportsDirectory>${project.build.directory}/boot-4</reportsDirectory>
              <systemPropertyVariables>
                <expected.boot>${spring-boot-4.version}</expected.boot>
              </systemPropertyVariables>
              <classpathDependencyExcludes>org.springframework*,io.micrometer,io.projectreactor,ch.qos.logback,org.hibernate.validator,jakarta.*,org.yaml,org.apache.*,com.fasterxml*,org.jboss.logging</classpathDependencyExcludes>
              <additionalClasspathDependencies>
                <dependency>
                  <groupId>org.springframework.boot</groupId>
                  <artifactId>spring-boot-starter-actuator</artifactId>
                  <version>${spring-boot-4.version}</version>
                </dependency>
                <dependency>
                  <groupId>org.springframework.boot</groupId>
                  <artifactId>spring-boot-starter-integration</artifactId>
                  <version>${spring-boot-4.version}</version>
                </dependency>
                <dependency>
                  <groupId>org.springframework.boot</groupId>
                  <artifactId>spring-boot-starter-validation</artifactId>
                  <version>${spring-boot-4.version}</version>
                </dependency>
                <dependency>
                  <groupId>org.springframework.boot</groupId>
                  <artifactId>spring-boot-test</artifactId>
                  <version>${spring-boot-4.version}</version>
                </dependency>
              </additionalClasspathDependencies>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <id>long</id>
      <properties>
        <boot4.skip>false</boot4.skip>
      </properties>
    </profile>
    <profile>
      <id>long-only</id>
      <properties>
        <boot4.skip>false</boot4.skip>
      </properties>
    </profile>
  </profiles>
</project>
