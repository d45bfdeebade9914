<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.lockstep</groupId>
    <artifactId>lockstep-libraries</artifactId>
    <version>${revision}</version>
    <relativePath>../clients/pom.xml</relativePath>
  </parent>

  <artifactId>lockstep-server</artifactId>
  <name>Lockstep runnable jar</name>
  <description>The server and the command line of Lockstep in one jar, for development and tests.</description>

  <properties>
    <module.name>io.lockstep.server</module.name>
    <maven.compiler.testRelease>25</maven.compiler.testRelease>
  </properties>

  <dependencies>
    <!-- Only for the order of the modules. The published POM has no dependency. -->
    <dependency>
      <groupId>io.lockstep</groupId>
      <artifactId>ops</artifactId>
      <version>${project.version}</version>
      <type>pom</type>
      <scope>test</scope>
      <exclusions>
        <exclusion>
          <groupId>*</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>io.lockstep</groupId>
      <artifactId>test-support</artifactId>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <!-- The libraries stay whole jars, so a class path with this jar has none of their classes. -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-resources-plugin</artifactId>
        <executions>
          <execution>
            <id>libraries</id>
            <phase>prepare-package</phase>
            <goals>
              <goal>copy-resources</goal>
            </goals>
            <configuration>
              <outputDirectory>${project.build.outputDirectory}/META-INF/lockstep</outputDirectory>
              <resources>
                <resource>
                  <directory>../ops/target/lockstep/lib</directory>
                  <targetPath>server</targetPath>
                  <!-- Without native code, the jar runs the same program on every system. -->
                  <excludes>
                    <exclude>*-linux-*.jar</exclude>
                    <exclude>*-native.jar</exclude>
                  </excludes>
                </resource>
                <resource>
                  <directory>../clients/cli/target/lib</directory>
                  <targetPath>cli</targetPath>
                </resource>
                <resource>
                  <directory>../ops/target/notice</directory>
                </resource>
                <resource>
                  <directory>../packaging/licenses</directory>
                  <targetPath>licenses</targetPath>
                </resource>
              </resources>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <configuration>
          <archive>
            <!-- The libraries are compressed already. -->
            <compress>false</compress>
            <manifest>
              <mainClass>io.lockstep.server.Main</mainClass>
            </manifest>
            <manifestEntries>
              <Add-Opens>java.base/java.lang java.base/java.lang.reflect java.base/java.io java.base/java.util java.base/sun.nio.ch</Add-Opens>
              <Add-Exports>java.base/jdk.internal.ref java.base/sun.nio.ch</Add-Exports>
              <Enable-Native-Access>ALL-UNNAMED</Enable-Native-Access>
            </manifestEntries>
          </archive>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
