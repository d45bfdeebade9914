<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.lockstep</groupId>
    <artifactId>lockstep</artifactId>
    <version>0.2.0-SNAPSHOT</version>
  </parent>

  <artifactId>ops</artifactId>
  <name>Lockstep ops</name>
  <description>The process: configuration, wiring, life cycle, metrics, command line.</description>

  <dependencies>
    <dependency>
      <groupId>io.lockstep</groupId>
      <artifactId>http-api</artifactId>
    </dependency>
    <dependency>
      <groupId>io.micrometer</groupId>
      <artifactId>micrometer-registry-prometheus</artifactId>
    </dependency>
    <dependency>
      <groupId>ch.qos.logback</groupId>
      <artifactId>logback-classic</artifactId>
    </dependency>
    <dependency>
      <groupId>com.nimbusds</groupId>
      <artifactId>nimbus-jose-jwt</artifactId>
    </dependency>
    <dependency>
      <groupId>info.picocli</groupId>
      <artifactId>picocli</artifactId>
    </dependency>
    <dependency>
      <groupId>io.netty</groupId>
      <artifactId>netty-transport-native-epoll</artifactId>
      <classifier>linux-x86_64</classifier>
      <scope>runtime</scope>
    </dependency>
    <dependency>
      <groupId>io.netty</groupId>
      <artifactId>netty-transport-native-epoll</artifactId>
      <classifier>linux-aarch_64</classifier>
      <scope>runtime</scope>
    </dependency>
    <!-- The launcher adds Bouncy Castle to the class path of `certs` only. In the scope `runtime` the manifest of this module's jar would add it to all. -->
    <dependency>
      <groupId>org.bouncycastle</groupId>
      <artifactId>bcpkix-jdk18on</artifactId>
      <scope>provided</scope>
    </dependency>
    <!-- The packages contain the command line, and process tests use it and the client. A node uses neither. -->
    <dependency>
      <groupId>io.lockstep</groupId>
      <artifactId>lockstep-cli</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.lockstep</groupId>
      <artifactId>raft-core</artifactId>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.lockstep</groupId>
      <artifactId>statemachine-kv</artifactId>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <!-- The runnable layout: every jar of the process, this module's own included, in one directory. -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <executions>
          <execution>
            <id>default-jar</id>
            <configuration>
              <outputDirectory>${project.build.directory}/lockstep/lib</outputDirectory>
              <archive>
                <manifest>
                  <mainClass>io.lockstep.ops.Main</mainClass>
                  <addClasspath>true</addClasspath>
                  <addDefaultImplementationEntries>true</addDefaultImplementationEntries>
                </manifest>
                <manifestEntries>
                  <Add-Opens>java.base/java.lang java.base/java.lang.reflect java.base/java.io java.base/java.util java.base/sun.nio.ch</Add-Opens>
                  <Add-Exports>java.base/jdk.internal.ref java.base/sun.nio.ch</Add-Exports>
                  <Enable-Native-Access>ALL-UNNAMED</Enable-Native-Access>
                </manifestEntries>
              </archive>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <id>copy-libraries</id>
            <phase>package</phase>
            <goals>
              <goal>copy-dependencies</goal>
            </goals>
            <configuration>
              <includeScope>runtime</includeScope>
              <outputDirectory>${project.build.directory}/lockstep/lib</outputDirectory>
              <overWriteSnapshots>true</overWriteSnapshots>
            </configuration>
          </execution>
          <execution>
            <id>copy-bouncy-castle</id>
            <phase>package</phase>
            <goals>
              <goal>copy-dependencies</goal>
            </goals>
            <configuration>
              <includeGroupIds>org.bouncycastle</includeGroupIds>
              <outputDirectory>${project.build.directory}/lockstep/lib</outputDirectory>
            </configuration>
          </execution>
          <!-- Native libraries as files: the program need not unpack them into a temporary folder, which may be mounted noexec. -->
          <execution>
            <id>native-x86_64</id>
            <phase>package</phase>
            <goals>
              <goal>unpack-dependencies</goal>
            </goals>
            <configuration>
              <includeArtifactIds>jffi,netty-transport-native-epoll,netty-tcnative-boringssl-static</includeArtifactIds>
              <includes>jni/x86_64-Linux/*.so,META-INF/native/*_x86_64.so</includes>
              <fileMappers>
                <org.codehaus.plexus.components.io.filemappers.FlattenFileMapper/>
              </fileMappers>
              <outputDirectory>${project.build.directory}/lockstep/native/x86_64</outputDirectory>
              <markersDirectory>${project.build.directory}/lockstep/native/x86_64-unpacked</markersDirectory>
            </configuration>
          </execution>
          <execution>
            <id>native-aarch64</id>
            <phase>package</phase>
            <goals>
              <goal>unpack-dependencies</goal>
            </goals>
            <configuration>
              <includeArtifactIds>jffi,netty-transport-native-epoll,netty-tcnative-boringssl-static</includeArtifactIds>
              <includes>jni/aarch64-Linux/*.so,META-INF/native/*_aarch_64.so</includes>
              <fileMappers>
                <org.codehaus.plexus.components.io.filemappers.FlattenFileMapper/>
              </fileMappers>
              <outputDirectory>${project.build.directory}/lockstep/native/aarch64</outputDirectory>
              <markersDirectory>${project.build.directory}/lockstep/native/aarch64-unpacked</markersDirectory>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <!-- Lists the libraries with the licenses that their POMs declare. The texts are in packaging/licenses. -->
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>license-maven-plugin</artifactId>
        <version>2.7.0</version>
        <executions>
          <execution>
            <id>third-party-notice</id>
            <phase>prepare-package</phase>
            <goals>
              <goal>add-third-party</goal>
            </goals>
            <configuration>
              <outputDirectory>${project.build.directory}/notice</outputDirectory>
              <fileTemplate>${project.basedir}/../packaging/third-party.ftl</fileTemplate>
              <includedScopes>compile,runtime,provided</includedScopes>
              <excludedGroups>^io\.lockstep$</excludedGroups>
              <failOnMissing>true</failOnMissing>
              <force>true</force>
              <licenseMerges>
                <licenseMerge>Apache-2.0|Apache License, Version 2.0|The Apache License, Version 2.0|The Apache Software License, Version 2.0|The Apache Software License, version 2.0</licenseMerge>
                <licenseMerge>EPL-2.0|Eclipse Public License - v 2.0</licenseMerge>
                <licenseMerge>MIT|MIT License</licenseMerge>
              </licenseMerges>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-assembly-plugin</artifactId>
        <executions>
          <execution>
            <id>package</id>
            <phase>package</phase>
            <goals>
              <goal>single</goal>
            </goals>
            <configuration>
              <finalName>lockstep-${project.version}</finalName>
              <appendAssemblyId>false</appendAssemblyId>
              <attach>false</attach>
              <descriptors>
                <descriptor>${project.basedir}/../packaging/tar.xml</descriptor>
              </descriptors>
              <tarLongFileMode>posix</tarLongFileMode>
              <overrideUid>0</overrideUid>
              <overrideUserName>root</overrideUserName>
              <overrideGid>0</overrideGid>
              <overrideGroupName>root</overrideGroupName>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <!-- The Debian package has the content of the tar.gz in /opt/lockstep. -->
      <plugin>
        <groupId>org.vafer</groupId>
        <artifactId>jdeb</artifactId>
        <executions>
          <execution>
            <id>debian-package</id>
            <phase>package</phase>
            <goals>
              <goal>jdeb</goal>
            </goals>
            <configuration>
              <name>lockstep</name>
              <deb>${project.build.directory}/lockstep_${project.version}_all.deb</deb>
              <controlDir>${project.basedir}/../packaging/debian</controlDir>
              <attach>false</attach>
              <dataSet>
                <data>
                  <type>archive</type>
                  <src>${project.build.directory}/lockstep-${project.version}.tar.gz</src>
                  <mapper>
                    <type>perm</type>
                    <strip>1</strip>
                    <prefix>/opt/lockstep</prefix>
                  </mapper>
                </data>
                <data>
                  <type>file</type>
                  <src>${project.basedir}/src/main/systemd/lockstep@.service</src>
                  <mapper>
                    <type>perm</type>
                    <prefix>/lib/systemd/system</prefix>
                  </mapper>
                </data>
                <data>
                  <type>link</type>
                  <linkName>/usr/bin/lockstep</linkName>
                  <linkTarget>/opt/lockstep/bin/lockstep</linkTarget>
                  <symlink>true</symlink>
                </data>
              </dataSet>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>exec-maven-plugin</artifactId>
        <executions>
          <!-- All modules of the product in one JVM, before the slow process tests. -->
          <execution>
            <id>lint</id>
            <phase>pre-integration-test</phase>
            <configuration>
              <arguments combine.children="append">
                <argument>${project.basedir}/../raft-core</argument>
                <argument>${project.basedir}/../statemachine-kv</argument>
                <argument>${project.basedir}/../http-api</argument>
                <argument>${project.basedir}/../clients/java</argument>
                <argument>${project.basedir}/../clients/cli</argument>
                <argument>${project.basedir}</argument>
              </arguments>
            </configuration>
          </execution>
          <!-- Without the class cache, the first nodes of the process tests would wait until it is made, and time out on a busy machine. -->
          <execution>
            <id>class-cache</id>
            <phase>pre-integration-test</phase>
            <goals>
              <goal>exec</goal>
            </goals>
            <configuration>
              <executable>${project.basedir}/../bin/lockstep</executable>
              <arguments>
                <argument>prepare</argument>
                <argument>--quick</argument>
              </arguments>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-failsafe-plugin</artifactId>
        <configuration>
          <!-- The tests wait for other processes, which need the time of the optimizing compiler more. -->
          <argLine>@{jvm.agent} ${jvm.access} -Xmx1500m -ea -XX:TieredStopAtLevel=1</argLine>
          <properties>
            <!-- One class at a time on each core. Those that take much of the disk or the processor follow on each other; those that time things have all to themselves. -->
            <configurationParameters>
              junit.jupiter.execution.parallel.enabled = true
              junit.jupiter.execution.parallel.mode.default = same_thread
              junit.jupiter.execution.parallel.mode.classes.default = concurrent
              junit.jupiter.execution.parallel.config.strategy = custom
              junit.jupiter.execution.parallel.config.custom.class = io.lockstep.ops.process.OneClassPerCore
              junit.jupiter.testclass.order.default = io.lockstep.ops.process.SharedCluster$Order
            </configurationParameters>
          </properties>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
