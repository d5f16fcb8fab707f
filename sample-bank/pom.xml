<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
  xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>dev.concordat</groupId>
    <artifactId>concordat</artifactId>
    <version>0.13.0</version>
  </parent>
  <artifactId>concordat-sample-bank</artifactId>
  <packaging>pom</packaging>
  <name>Concordat :: sample-bank</name>
  <modules>
    <module>common</module>
    <module>database</module>
    <module>bank</module>
    <module>transfer</module>
    <module>driver</module>
    <module>demo</module>
  </modules>

  <properties>
    <maven.install.skip>true</maven.install.skip>
  </properties>

  <dependencyManagement>
    <dependencies>
      <dependency>
        <groupId>dev.concordat</groupId>
        <artifactId>concordat-sample-common</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.concordat</groupId>
        <artifactId>concordat-sample-database</artifactId>
        <version>${project.version}</version>
      </dependency>
    </dependencies>
  </dependencyManagement>
</project>
