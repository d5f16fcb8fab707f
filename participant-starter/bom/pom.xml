<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
  xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <!-- No parent: importing this must not change the versions that an application's Spring Boot manages. -->
  <groupId>dev.concordat</groupId>
  <artifactId>concordat-bom</artifactId>
  <version>0.5.0</version>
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
      <!-- Releases 0.1 to 0.4 had the version 0.1.0-SNAPSHOT. These two plugins install POMs that lead from it to this one. -->
      <plugin>
        <artifactId>maven-antrun-plugin</artifactId>
        <version>3.1.0</version>
        <executions>
          <execution>
            <id>relocations</id>
            <phase>verify</phase>
            <goals><goal>run</goal></goals>
            <configuration>
              <target>
                <macrodef name="relocate">
                  <attribute name="name"/>
                  <attribute name="template" default="jar"/>
                  <sequential>
                    <copy file="src/relocations/@{template}.xml" tofile="target/@{name}.pom" overwrite="true">
                      <filterset>
                        <filter token="artifact" value="concordat-@{name}"/>
                        <filter token="version" value="${project.version}"/>
                      </filterset>
                    </copy>
                  </sequential>
                </macrodef>
                <relocate name="spring-boot-starter"/>
                <relocate name="spring-boot3-starter"/>
                <relocate name="participant-core"/>
                <relocate name="test"/>
                <relocate name="outbox"/>
                <relocate name="protocol"/>
                <relocate name="db-migrations"/>
                <relocate name="bom" template="bom"/>
              </target>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-install-plugin</artifactId>
        <version>3.1.4</version>
        <executions>
          <execution>
            <id>spring-boot-starter</id>
            <phase>install</phase>
            <goals><goal>install-file</goal></goals>
            <configuration><file>target/spring-boot-starter.pom</file><pomFile>target/spring-boot-starter.pom</pomFile></configuration>
          </execution>
          <execution>
            <id>spring-boot3-starter</id>
            <phase>install</phase>
            <goals><goal>install-file</goal></goals>
            <configuration><file>target/spring-boot3-starter.pom</file><pomFile>target/spring-boot3-starter.pom</pomFile></configuration>
          </execution>
          <execution>
            <id>participant-core</id>
            <phase>install</phase>
            <goals><goal>install-file</goal></goals>
            <configuration><file>target/participant-core.pom</file><pomFile>target/participant-core.pom</pomFile></configuration>
          </execution>
          <execution>
            <id>test</id>
            <phase>install</phase>
            <goals><goal>install-file</goal></goals>
            <configuration><file>target/test.pom</file><pomFile>target/test.pom</pomFile></configuration>
          </execution>
          <execution>
            <id>outbox</id>
            <phase>install</phase>
            <goals><goal>install-file</goal></goals>
            <configuration><file>target/outbox.pom</file><pomFile>target/outbox.pom</pomFile></configuration>
          </execution>
          <execution>
            <id>protocol</id>
            <phase>install</phase>
            <goals><goal>install-file</goal></goals>
            <configuration><file>target/protocol.pom</file><pomFile>target/protocol.pom</pomFile></configuration>
          </execution>
          <execution>
            <id>db-migrations</id>
            <phase>install</phase>
            <goals><goal>install-file</goal></goals>
            <configuration><file>target/db-migrations.pom</file><pomFile>target/db-migrations.pom</pomFile></configuration>
          </execution>
          <execution>
            <id>bom</id>
            <phase>install</phase>
            <goals><goal>install-file</goal></goals>
            <configuration><file>target/bom.pom</file><pomFile>target/bom.pom</pomFile></configuration>
          </execution>
        </executions>
      </plugin>
      <!-- Maven resolves the prefix of "mvn spotless:apply" in each module. -->
      <plugin>
        <groupId>com.diffplug.spotless</groupId>
        <artifactId>spotless-maven-plugin</artifactId>
        <version>3.0.0</version>
      </plugin>
    </plugins>
  </build>
</project>
