<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
  xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <groupId>dev.concordat</groupId>
  <artifactId>concordat-bom</artifactId>
  <version>@old@</version>
  <packaging>pom</packaging>
  <!-- Maven does not follow the relocation of an imported BOM. -->
  <dependencyManagement>
    <dependencies>
      <dependency>
        <groupId>dev.concordat</groupId>
        <artifactId>concordat-bom</artifactId>
        <version>@version@</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
    </dependencies>
  </dependencyManagement>
</project>
