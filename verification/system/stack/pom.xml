<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
  xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>dev.concordat</groupId>
    <artifactId>concordat-verification-system</artifactId>
    <version>0.13.0</version>
  </parent>
  <artifactId>concordat-verification-stack</artifactId>
  <name>Concordat :: verification :: stack</name>
  <description>Runs the whole sample as real processes for tests and chaos runs</description>

  <dependencies>
    <dependency>
      <groupId>dev.concordat</groupId>
      <artifactId>concordat-verification-support</artifactId>
      <!-- Its JDBC driver is loaded with all others and requires a logger; this module only runs PostgreSQL as a
           process. -->
      <exclusions>
        <exclusion>
          <groupId>org.testcontainers</groupId>
          <artifactId>testcontainers-postgresql</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>dev.concordat</groupId>
      <artifactId>concordat-sample-driver</artifactId>
      <version>${project.version}</version>
    </dependency>
    <dependency>
      <groupId>tools.jackson.core</groupId>
      <artifactId>jackson-databind</artifactId>
    </dependency>

    <!-- These run as separate jars and are never on the class path; declared only so that Maven builds them first. -->
    <dependency>
      <groupId>dev.concordat</groupId>
      <artifactId>concordat-coordinator</artifactId>
      <type>pom</type>
      <scope>provided</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency>
      <groupId>dev.concordat</groupId>
      <artifactId>concordat-sample-bank-app</artifactId>
      <version>${project.version}</version>
      <scope>provided</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency>
      <groupId>dev.concordat</groupId>
      <artifactId>concordat-sample-transfer</artifactId>
      <version>${project.version}</version>
      <scope>provided</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>

    <dependency>
      <groupId>org.springframework.boot</groupId>
      <artifactId>spring-boot-starter-test</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>
</project>
