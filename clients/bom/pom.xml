<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.lockstep</groupId>
    <artifactId>lockstep-libraries</artifactId>
    <version>${revision}</version>
  </parent>

  <artifactId>lockstep-bom</artifactId>
  <packaging>pom</packaging>
  <name>Lockstep BOM</name>
  <description>Gives all libraries of Lockstep the same version.</description>

  <dependencyManagement>
    <dependencies>
      <dependency>
        <groupId>io.lockstep</groupId>
        <artifactId>lockstep-client</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.lockstep</groupId>
        <artifactId>lockstep-junit</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.lockstep</groupId>
        <artifactId>lockstep-server</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.lockstep</groupId>
        <artifactId>lockstep-shedlock</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.lockstep</groupId>
        <artifactId>lockstep-spring-integration</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.lockstep</groupId>
        <artifactId>lockstep-spring-boot-starter</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.lockstep</groupId>
        <artifactId>lockstep-flink</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.lockstep</groupId>
        <artifactId>lockstep-spark</artifactId>
        <version>${project.version}</version>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <build>
    <plugins>
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>flatten-maven-plugin</artifactId>
        <configuration>
          <pomElements>
            <!-- Only the list above, without the versions that the parents manage. -->
            <dependencyManagement>interpolate</dependencyManagement>
            <dependencies>remove</dependencies>
          </pomElements>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
