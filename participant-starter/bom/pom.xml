<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
  xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <!-- No parent: importing this must not change the versions that an application's Spring Boot manages. -->
  <groupId>dev.concordat</groupId>
  <artifactId>concordat-bom</artifactId>
  <version>0.12.0</version>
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
      <!-- Installs POMs that lead from the earlier versions to this one. Releases 0.1 to 0.4 had the version 0.1.0-SNAPSHOT.
           The goal install-file is an aggregator, which in a parallel build can empty the class path of another module. -->
      <plugin>
        <artifactId>maven-antrun-plugin</artifactId>
        <version>3.1.0</version>
        <executions>
          <execution>
            <id>relocations</id>
            <phase>install</phase>
            <goals><goal>run</goal></goals>
            <configuration>
              <skip>${maven.install.skip}</skip>
              <target>
                <macrodef name="relocate">
                  <attribute name="name"/>
                  <attribute name="from"/>
                  <attribute name="template" default="jar"/>
                  <sequential>
                    <copy file="src/relocations/@{template}.xml" overwrite="true"
                      tofile="${settings.localRepository}/dev/concordat/concordat-@{name}/@{from}/concordat-@{name}-@{from}.pom">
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
                <release version="0.8.0"/>
                <release version="0.9.0"/>
                <release version="0.10.0"/>
              </target>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-install-plugin</artifactId>
        <version>3.1.4</version>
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
