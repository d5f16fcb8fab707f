<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
  xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <!-- No parent: importing this must not change the versions that an application's Spring Boot manages. -->
  <groupId>dev.concordat</groupId>
  <artifactId>concordat-bom</artifactId>
  <version>0.8.0</version>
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
      <!-- These two plugins install POMs that lead from the earlier versions to this one. Releases 0.1 to 0.4 had the version
           0.1.0-SNAPSHOT. -->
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
                  <attribute name="from"/>
                  <attribute name="template" default="jar"/>
                  <sequential>
                    <copy file="src/relocations/@{template}.xml" tofile="target/@{name}-@{from}.pom" overwrite="true">
                      <filterset>
                        <filter token="artifact" value="concordat-@{name}"/>
                        <filter token="old" value="@{from}"/>
                        <filter token="version" value="${project.version}"/>
                      </filterset>
                    </copy>
                  </sequential>
                </macrodef>
                <macrodef name="release">
                  <attribute name="version"/>
                  <sequential>
                    <relocate name="spring-boot-starter" from="@{version}"/>
                    <relocate name="spring-boot3-starter" from="@{version}"/>
                    <relocate name="participant-core" from="@{version}"/>
                    <relocate name="test" from="@{version}"/>
                    <relocate name="outbox" from="@{version}"/>
                    <relocate name="protocol" from="@{version}"/>
                    <relocate name="db-migrations" from="@{version}"/>
                    <relocate name="version-check" from="@{version}"/>
                    <relocate name="bom" from="@{version}" template="bom"/>
                  </sequential>
                </macrodef>
                <release version="0.1.0-SNAPSHOT"/>
                <release version="0.5.0"/>
                <release version="0.6.0"/>
                <release version="0.7.0"/>
              </target>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-install-plugin</artifactId>
        <version>3.1.4</version>
        <!-- An execution installs one file, which its id names. -->
        <configuration>
          <file>target/${mojoExecution.executionId}.pom</file>
          <pomFile>target/${mojoExecution.executionId}.pom</pomFile>
        </configuration>
        <executions>
          <execution><id>spring-boot-starter-0.1.0-SNAPSHOT</id><phase>install</phase><goals><goal>install-file</goal></goals></execution>
          <execution><id>spring-boot3-starter-0.1.0-SNAPSHOT</id><phase>install</phase><goals><goal>install-file</goal></goals></execution>
          <execution><id>participant-core-0.1.0-SNAPSHOT</id><phase>install</phase><goals><goal>install-file</goal></goals></execution>
          <execution><id>test-0.1.0-SNAPSHOT</id><phase>install</phase><goals><goal>install-file</goal></goals></execution>
          <execution><id>outbox-0.1.0-SNAPSHOT</id><phase>install</phase><goals><goal>install-file</goal></goals></execution>
          <execution><id>protocol-0.1.0-SNAPSHOT</id><phase>install</phase><goals><goal>install-file</goal></goals></execution>
          <execution><id>db-migrations-0.1.0-SNAPSHOT</id><phase>install</phase><goals><goal>install-file</goal></goals></execution>
          <execution><id>bom-0.1.0-SNAPSHOT</id><phase>install</phase><goals><goal>install-file</goal></goals></execution>
          <execution><id>spring-boot-starter-0.5.0</id><phase>install</phase><goals><goal>install-file</goal></goals></execution>
          <execution><id>spring-boot3-starter-0.5.0</id><phase>install</phase><goals><goal>install-file</goal></goals></execution>
          <execution><id>participant-core-0.5.0</id><phase>install</phase><goals><goal>install-file</goal></goals></execution>
          <execution><id>test-0.5.0</id><phase>install</phase><goals><goal>install-file</goal></goals></execution>
          <execution><id>outbox-0.5.0</id><phase>install</phase><goals><goal>install-file</goal></goals></execution>
          <execution><id>protocol-0.5.0</id><phase>install</phase><goals><goal>install-file</goal></goals></execution>
          <execution><id>db-migrations-0.5.0</id><phase>install</phase><goals><goal>install-file</goal></goals></execution>
          <execution><id>bom-0.5.0</id><phase>install</phase><goals><goal>install-file</goal></goals></execution>
          <execution><id>version-check-0.5.0</id><phase>install</phase><goals><goal>install-file</goal></goals></execution>
          <execution><id>spring-boot-starter-0.6.0</id><phase>install</phase><goals><goal>install-file</goal></goals></execution>
          <execution><id>spring-boot3-starter-0.6.0</id><phase>install</phase><goals><goal>install-file</goal></goals></execution>
          <execution><id>participant-core-0.6.0</id><phase>install</phase><goals><goal>install-file</goal></goals></execution>
          <execution><id>test-0.6.0</id><phase>install</phase><goals><goal>install-file</goal></goals></execution>
          <execution><id>outbox-0.6.0</id><phase>install</phase><goals><goal>install-file</goal></goals></execution>
          <execution><id>protocol-0.6.0</id><phase>install</phase><goals><goal>install-file</goal></goals></execution>
          <execution><id>db-migrations-0.6.0</id><phase>install</phase><goals><goal>install-file</goal></goals></execution>
          <execution><id>bom-0.6.0</id><phase>install</phase><goals><goal>install-file</goal></goals></execution>
          <execution><id>version-check-0.6.0</id><phase>install</phase><goals><goal>install-file</goal></goals></execution>
          <execution><id>spring-boot-starter-0.7.0</id><phase>install</phase><goals><goal>install-file</goal></goals></execution>
          <execution><id>spring-boot3-starter-0.7.0</id><phase>install</phase><goals><goal>install-file</goal></goals></execution>
          <execution><id>participant-core-0.7.0</id><phase>install</phase><goals><goal>install-file</goal></goals></execution>
          <execution><id>test-0.7.0</id><phase>install</phase><goals><goal>install-file</goal></goals></execution>
          <execution><id>outbox-0.7.0</id><phase>install</phase><goals><goal>install-file</goal></goals></execution>
          <execution><id>protocol-0.7.0</id><phase>install</phase><goals><goal>install-file</goal></goals></execution>
          <execution><id>db-migrations-0.7.0</id><phase>install</phase><goals><goal>install-file</goal></goals></execution>
          <execution><id>bom-0.7.0</id><phase>install</phase><goals><goal>install-file</goal></goals></execution>
          <execution><id>version-check-0.7.0</id><phase>install</phase><goals><goal>install-file</goal></goals></execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-deploy-plugin</artifactId>
        <version>3.1.4</version>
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
