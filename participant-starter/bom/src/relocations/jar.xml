<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
  xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <groupId>dev.concordat</groupId>
  <artifactId>@artifact@</artifactId>
  <version>@old@</version>
  <packaging>pom</packaging>
  <distributionManagement>
    <relocation>
      <version>@version@</version>
      <message>Concordat @version@ is installed in place of @old@. Change the version to @version@.</message>
    </relocation>
  </distributionManagement>
</project>
