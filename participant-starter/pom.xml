<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
  xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>dev.concordat</groupId>
    <artifactId>concordat</artifactId>
    <version>0.13.0</version>
  </parent>
  <artifactId>concordat-participant</artifactId>
  <packaging>pom</packaging>
  <name>Concordat :: participant-starter</name>
  <description>The parent of the starter's modules</description>

  <modules>
    <!-- The layers. Each uses only earlier ones. -->
    <module>core</module>
    <module>jdbc</module>
    <module>features</module>
    <module>http</module>
    <module>rpc</module>
    <module>libraries</module>
    <module>outbox</module>
    <module>autoconfigure</module>
    <!-- What applications depend on, and the check that their versions agree. -->
    <module>boot4</module>
    <module>boot3</module>
    <module>test</module>
    <module>bom</module>
    <module>version-check</module>
  </modules>

  <properties>
    <mybatis.version>3.6.0</mybatis.version>
  </properties>

  <dependencies>
    <!-- Each starter brings Spring and Jackson in the versions of its Spring Boot line. -->
    <dependency>
      <groupId>org.springframework.boot</groupId>
      <artifactId>spring-boot-starter</artifactId>
      <scope>provided</scope>
    </dependency>
    <!-- The compiler reads the @ResponseStatus of the core's exceptions. -->
    <dependency>
      <groupId>org.springframework</groupId>
      <artifactId>spring-web</artifactId>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <groupId>org.springframework.boot</groupId>
      <artifactId>spring-boot-starter-test</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>tools.jackson.core</groupId>
      <artifactId>jackson-databind</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>dev.concordat</groupId>
      <artifactId>concordat-verification-support</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <testResources>
      <testResource>
        <directory>src/test/resources</directory>
      </testResource>
      <testResource>
        <directory>../core/src/fixtures/resources</directory>
      </testResource>
    </testResources>
    <pluginManagement>
      <plugins>
        <!-- A layer's src/fixtures serves its own tests and those above it. A test jar would be missing in builds without tests. -->
        <plugin>
          <groupId>org.codehaus.mojo</groupId>
          <artifactId>build-helper-maven-plugin</artifactId>
          <configuration>
            <sources>
              <source>../core/src/fixtures/java</source>
            </sources>
          </configuration>
          <executions>
            <execution>
              <goals>
                <goal>add-test-source</goal>
              </goals>
            </execution>
          </executions>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-javadoc-plugin</artifactId>
          <configuration>
            <detectOfflineLinks>false</detectOfflineLinks>
            <sourceFileExcludes>
              <exclude>**/internal/**</exclude>
            </sourceFileExcludes>
          </configuration>
        </plugin>
      </plugins>
    </pluginManagement>
  </build>
</project>
