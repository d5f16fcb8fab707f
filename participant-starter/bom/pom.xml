<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
  xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <!-- No parent: importing this must not change the versions that an application's Spring Boot manages. -->
  <groupId>dev.concordat</groupId>
  <artifactId>concordat-bom</artifactId>
  <version>0.13.0</version>
  <packaging>pom</packaging>
  <name>Concordat :: BOM</name>
  <description>Versions of the Concordat artifacts that applications use</description>

  <dependencyManagement>
    <dependencies>
      <dependency>
        <groupId>dev.concordat</groupId>
        <artifactId>concordat-spring-boot-starter</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.concordat</groupId>
        <artifactId>concordat-spring-boot3-starter</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.concordat</groupId>
        <artifactId>concordat-participant-core</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.concordat</groupId>
        <artifactId>concordat-participant-jdbc</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.concordat</groupId>
        <artifactId>concordat-participant-features</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.concordat</groupId>
        <artifactId>concordat-participant-http</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.concordat</groupId>
        <artifactId>concordat-participant-rpc</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.concordat</groupId>
        <artifactId>concordat-participant-libraries</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.concordat</groupId>
        <artifactId>concordat-participant-autoconfigure</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.concordat</groupId>
        <artifactId>concordat-version-check</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.concordat</groupId>
        <artifactId>concordat-test</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.concordat</groupId>
        <artifactId>concordat-outbox</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.concordat</groupId>
        <artifactId>concordat-protocol</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.concordat</groupId>
        <artifactId>concordat-db-migrations</artifactId>
        <version>${project.version}</version>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <build>
    <plugins>
      <plugin>
        <artifactId>maven-install-plugin</artifactId>
        <version>3.2.0</version>
      </plugin>
      <plugin>
        <artifactId>maven-deploy-plugin</artifactId>
        <version>3.2.0</version>
      </plugin>
      <!-- Maven resolves the prefix of "mvn spotless:apply" in each module. -->
      <plugin>
        <groupId>com.diffplug.spotless</groupId>
        <artifactId>spotless-maven-plugin</artifactId>
        <version>3.12.0</version>
      </plugin>
    </plugins>
  </build>
</project>
