<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
  xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>dev.concordat</groupId>
    <artifactId>concordat</artifactId>
    <version>0.13.0</version>
  </parent>
  <artifactId>concordat-verification</artifactId>
  <packaging>pom</packaging>
  <name>Concordat :: verification</name>
  <properties>
    <maven.install.skip>true</maven.install.skip>
  </properties>

  <modules>
    <module>support</module>
  </modules>

  <build>
    <pluginManagement>
      <plugins>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-surefire-plugin</artifactId>
          <configuration>
            <systemPropertyVariables>
              <test.repository>${maven.multiModuleProjectDirectory}</test.repository>
            </systemPropertyVariables>
          </configuration>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-failsafe-plugin</artifactId>
          <configuration>
            <systemPropertyVariables>
              <test.repository>${maven.multiModuleProjectDirectory}</test.repository>
            </systemPropertyVariables>
          </configuration>
        </plugin>
      </plugins>
    </pluginManagement>
    <plugins>
      <!-- Formats the module lra, which has no parent and is built separately. -->
      <plugin>
        <groupId>com.diffplug.spotless</groupId>
        <artifactId>spotless-maven-plugin</artifactId>
        <configuration>
          <java>
            <includes combine.children="append">
              <include>lra/src/*/java/**/*.java</include>
              <!-- These have another parent. -->
              <include>boot/*/src/*/java/**/*.java</include>
            </includes>
          </java>
        </configuration>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <id>all-modules</id>
      <activation><activeByDefault>true</activeByDefault></activation>
      <modules>
        <module>system</module>
        <module>system/stack</module>
        <module>system/apps</module>
        <module>libraries</module>
        <module>boot</module>
        <module>boot/3.5</module>
        <module>boot/4.0</module>
        <module>boot/4.1</module>
        <module>boot/4.2</module>
        <module>boot/containers-3.5</module>
        <module>boot/containers-4.2</module>
        <!-- The longest modules come first. -->
        <module>system/features</module>
        <module>system/faults</module>
        <module>chaos</module>
        <module>libraries/services</module>
        <module>libraries/messaging</module>
        <module>libraries/rocketmq/boot-3.5</module>
        <module>libraries/rocketmq</module>
        <module>system/e2e</module>
        <module>libraries/pools</module>
        <module>libraries/infrastructure</module>
        <module>libraries/discovery</module>
        <module>system/kit</module>
      </modules>
    </profile>
    <profile>
      <id>benchmark</id>
      <modules>
        <module>system</module>
        <module>system/stack</module>
        <module>benchmark/seata-server</module>
        <module>benchmark</module>
        <module>benchmark/width</module>
        <module>chaos</module>
      </modules>
    </profile>
    <!-- These switch the default profile off. -->
    <profile>
      <id>demo</id>
    </profile>
    <profile>
      <id>release</id>
    </profile>
  </profiles>
</project>
