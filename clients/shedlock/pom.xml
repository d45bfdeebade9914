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

  <artifactId>lockstep-shedlock</artifactId>
  <name>Lockstep for ShedLock</name>
  <description>A lock provider for ShedLock 6 and 7.</description>

  <properties>
    <module.name>io.lockstep.shedlock</module.name>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.lockstep</groupId>
      <artifactId>lockstep-client</artifactId>
    </dependency>
    <dependency>
      <groupId>net.javacrumbs.shedlock</groupId>
      <artifactId>shedlock-core</artifactId>
    </dependency>
  </dependencies>
</project>
