<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
  xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>dev.concordat</groupId>
    <artifactId>concordat-sample-bank</artifactId>
    <version>0.1.0-SNAPSHOT</version>
  </parent>
  <artifactId>concordat-sample-benchmark</artifactId>
  <name>Concordat :: sample-bank :: benchmark</name>
  <description>What atomicity costs, beside doing without it and beside transaction managers inside of one process</description>

  <properties>
    <!-- A look; docs/benchmarks says what was run for the published figures. -->
    <jmh.version>1.37</jmh.version>
    <!-- Of JMH: which steps, and how. -->
    <steps>Steps -f 1 -wi 3 -i 5 -w 2 -r 2 -prof gc</steps>
    <atomikos.version>6.0.0</atomikos.version>
    <cost.callers>1,16</cost.callers>
    <cost.rounds>3</cost.rounds>
    <cost.seconds>3</cost.seconds>
    <cost.subjects></cost.subjects>
  </properties>

  <dependencies>
    <dependency>
      <groupId>dev.concordat</groupId>
      <artifactId>concordat-sample-stack</artifactId>
      <version>${project.version}</version>
    </dependency>
    <dependency>
      <groupId>dev.concordat</groupId>
      <artifactId>concordat-spring-boot-starter</artifactId>
    </dependency>
    <dependency>
      <groupId>org.springframework.boot</groupId>
      <artifactId>spring-boot-starter-webmvc</artifactId>
    </dependency>
    <dependency>
      <groupId>org.springframework.boot</groupId>
      <artifactId>spring-boot-starter-restclient</artifactId>
    </dependency>
    <dependency>
      <groupId>org.springframework.boot</groupId>
      <artifactId>spring-boot-starter-jdbc</artifactId>
    </dependency>
    <dependency>
      <groupId>org.springframework.boot</groupId>
      <artifactId>spring-boot-starter-actuator</artifactId>
    </dependency>
    <dependency>
      <groupId>org.apache.httpcomponents.client5</groupId>
      <artifactId>httpclient5</artifactId>
    </dependency>
    <dependency>
      <groupId>org.postgresql</groupId>
      <artifactId>postgresql</artifactId>
    </dependency>

    <!-- Run as a jar of its own: here only so that the build makes it first. -->
    <dependency>
      <groupId>dev.concordat</groupId>
      <artifactId>concordat-coordinator</artifactId>
      <scope>provided</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>

    <!-- Single steps, by JMH. -->
    <dependency>
      <groupId>dev.concordat</groupId>
      <artifactId>concordat-coordinator</artifactId>
      <version>${project.version}</version>
      <classifier>core</classifier>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency>
      <groupId>org.pcollections</groupId>
      <artifactId>pcollections</artifactId>
    </dependency>
    <dependency>
      <groupId>com.google.protobuf</groupId>
      <artifactId>protobuf-java</artifactId>
    </dependency>
    <dependency>
      <groupId>org.openjdk.jmh</groupId>
      <artifactId>jmh-core</artifactId>
      <version>${jmh.version}</version>
    </dependency>

    <!-- The peers, each with the pool that it comes with or recommends. -->
    <dependency>
      <groupId>org.jboss.narayana.jta</groupId>
      <artifactId>narayana-jta</artifactId>
      <version>7.3.4.Final</version>
    </dependency>
    <dependency>
      <groupId>org.jboss.logging</groupId>
      <artifactId>jboss-logging</artifactId>
    </dependency>
    <dependency>
      <groupId>io.agroal</groupId>
      <artifactId>agroal-narayana</artifactId>
      <version>3.2.1</version>
    </dependency>
    <dependency>
      <groupId>io.agroal</groupId>
      <artifactId>agroal-pool</artifactId>
      <version>3.2.1</version>
    </dependency>
    <dependency>
      <groupId>com.atomikos</groupId>
      <artifactId>transactions-jta</artifactId>
      <version>${atomikos.version}</version>
      <classifier>jakarta</classifier>
    </dependency>
    <dependency>
      <groupId>com.atomikos</groupId>
      <artifactId>transactions-jdbc</artifactId>
      <version>${atomikos.version}</version>
      <classifier>jakarta</classifier>
    </dependency>

    <!-- Charts. -->
    <dependency>
      <groupId>org.jfree</groupId>
      <artifactId>jfreechart</artifactId>
      <version>1.5.6</version>
    </dependency>
    <dependency>
      <groupId>org.jfree</groupId>
      <artifactId>org.jfree.svg</artifactId>
      <version>5.0.6</version>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-compiler-plugin</artifactId>
        <configuration>
          <annotationProcessorPaths combine.children="append">
            <path>
              <groupId>org.openjdk.jmh</groupId>
              <artifactId>jmh-generator-annprocess</artifactId>
              <version>${jmh.version}</version>
            </path>
          </annotationProcessorPaths>
        </configuration>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <id>benchmark</id>
      <build>
        <plugins>
          <plugin>
            <groupId>org.codehaus.mojo</groupId>
            <artifactId>exec-maven-plugin</artifactId>
            <version>3.5.0</version>
            <executions>
              <execution>
                <id>steps</id>
                <phase>verify</phase>
                <goals>
                  <goal>exec</goal>
                </goals>
                <configuration>
                  <executable>java</executable>
                  <inheritIo>true</inheritIo>
                  <commandlineArgs>-classpath %classpath org.openjdk.jmh.Main ${steps}</commandlineArgs>
                </configuration>
              </execution>
              <execution>
                <id>cost</id>
                <phase>verify</phase>
                <goals>
                  <goal>exec</goal>
                </goals>
                <configuration>
                  <executable>java</executable>
                  <inheritIo>true</inheritIo>
                  <arguments>
                    <argument>-XX:+UseSerialGC</argument>
                    <argument>-Xmx1g</argument>
                    <argument>-XX:ThreadPriorityPolicy=1</argument>
                    <argument>-XX:CompilerThreadPriority=-15</argument>
                    <argument>-Dcost.repository=${maven.multiModuleProjectDirectory}</argument>
                    <argument>-Dcost.target=${project.build.directory}/cost</argument>
                    <argument>-Dcost.callers=${cost.callers}</argument>
                    <argument>-Dcost.rounds=${cost.rounds}</argument>
                    <argument>-Dcost.seconds=${cost.seconds}</argument>
                    <argument>-Dcost.subjects=${cost.subjects}</argument>
                    <argument>-classpath</argument>
                    <classpath/>
                    <argument>dev.concordat.benchmark.Cost</argument>
                  </arguments>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <id>goals</id>
      <properties>
        <cost.callers>1,16,64</cost.callers>
        <cost.rounds>7</cost.rounds>
        <steps>Steps -f 1 -wi 2 -i 3 -w 1 -r 1 -prof gc</steps>
      </properties>
      <build>
        <plugins>
          <plugin>
            <groupId>org.codehaus.mojo</groupId>
            <artifactId>exec-maven-plugin</artifactId>
            <version>3.5.0</version>
            <executions>
              <execution>
                <id>table</id>
                <phase>verify</phase>
                <goals>
                  <goal>exec</goal>
                </goals>
                <configuration>
                  <executable>java</executable>
                  <inheritIo>true</inheritIo>
                  <arguments>
                    <!-- What is killed comes back as in the demo. -->
                    <argument>-Dquick.start=true</argument>
                    <argument>-Dcost.repository=${maven.multiModuleProjectDirectory}</argument>
                    <argument>-Dcost.target=${project.build.directory}/cost</argument>
                    <argument>-classpath</argument>
                    <classpath/>
                    <argument>dev.concordat.benchmark.Goals</argument>
                  </arguments>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
