<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <!-- The jars of an installation. This POM has no parent, so that Flink keeps its own versions. -->
  <groupId>example</groupId>
  <artifactId>flink</artifactId>
  <version>1</version>

  <properties>
    <!-- Three small modules keep this version, because not every repository has their POMs for 2.4.0. -->
    <older.version>2.3.0</older.version>
    <!-- The tests read Flink's log, so the logger must fit the SLF4J of Flink. -->
    <slf4j.version>2.0.20</slf4j.version>
  </properties>

  <dependencyManagement>
    <dependencies>
      <dependency>
        <groupId>org.apache.flink</groupId>
        <artifactId>flink-hadoop-fs</artifactId>
        <version>${older.version}</version>
      </dependency>
      <dependency>
        <groupId>org.apache.flink</groupId>
        <artifactId>flink-queryable-state-client-java</artifactId>
        <version>${older.version}</version>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <dependencies>
    <dependency>
      <groupId>org.apache.flink</groupId>
      <artifactId>flink-clients</artifactId>
      <version>${system.version}</version>
    </dependency>
    <dependency>
      <groupId>org.apache.flink</groupId>
      <artifactId>flink-container</artifactId>
      <version>${older.version}</version>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-simple</artifactId>
      <version>${slf4j.version}</version>
    </dependency>
  </dependencies>

  <profiles>
    <profile>
      <id>flink-2.3</id>
      <activation>
        <property>
          <name>system.version</name>
          <value>2.3.0</value>
        </property>
      </activation>
      <properties>
        <slf4j.version>1.7.36</slf4j.version>
      </properties>
    </profile>
  </profiles>
</project>
