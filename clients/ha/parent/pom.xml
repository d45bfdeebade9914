<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.lockstep</groupId>
    <artifactId>lockstep-libraries</artifactId>
    <version>${revision}</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>

  <artifactId>lockstep-ha-parent</artifactId>
  <packaging>pom</packaging>
  <name>Lockstep high availability parent</name>
  <description>Builds an adapter as one jar with relocated libraries, and tests that jar.</description>

  <dependencies>
    <dependency>
      <groupId>io.lockstep</groupId>
      <artifactId>lockstep-ha</artifactId>
      <version>${project.version}</version>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-api</artifactId>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <groupId>io.lockstep</groupId>
      <artifactId>lockstep-conformance</artifactId>
      <version>${project.version}</version>
      <scope>test</scope>
    </dependency>
    <!-- Only for the order of the modules: the tests start a node. -->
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
  </dependencies>

  <build>
    <pluginManagement>
      <plugins>
        <!-- An old host must be able to load the factory, which then says what the adapter needs. -->
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-compiler-plugin</artifactId>
          <executions>
            <execution>
              <id>default-compile</id>
              <configuration>
                <excludes>
                  <exclude>**/Lockstep*Factory.java</exclude>
                </excludes>
              </configuration>
            </execution>
            <execution>
              <id>compile-factory</id>
              <goals>
                <goal>compile</goal>
              </goals>
              <configuration>
                <release>8</release>
                <includes>
                  <include>**/Lockstep*Factory.java</include>
                </includes>
                <!-- Without -Werror: javac warns that Java 8 is obsolete. -->
                <compilerArgs combine.self="override">
                  <arg>-J-XX:TieredStopAtLevel=1</arg>
                  <arg>-Xlint:-options</arg>
                </compilerArgs>
              </configuration>
            </execution>
          </executions>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-jar-plugin</artifactId>
          <configuration>
            <!-- Otherwise a second build would shade the shaded jar. -->
            <forceCreation>true</forceCreation>
          </configuration>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-shade-plugin</artifactId>
          <executions>
            <execution>
              <goals>
                <goal>shade</goal>
              </goals>
              <configuration>
                <createDependencyReducedPom>false</createDependencyReducedPom>
                <!-- A job may bring its own version of the client. -->
                <relocations>
                  <relocation>
                    <pattern>io.lockstep.ha</pattern>
                    <shadedPattern>${module.name}.internal.ha</shadedPattern>
                  </relocation>
                  <relocation>
                    <pattern>io.lockstep.client</pattern>
                    <shadedPattern>${module.name}.internal.client</shadedPattern>
                  </relocation>
                  <relocation>
                    <pattern>com.fasterxml.jackson.core</pattern>
                    <shadedPattern>${module.name}.internal.jackson</shadedPattern>
                  </relocation>
                </relocations>
                <filters>
                  <filter>
                    <artifact>com.fasterxml.jackson.core:jackson-core</artifact>
                    <excludes>
                      <!-- The client's jar has the same licence text. -->
                      <exclude>META-INF/LICENSE</exclude>
                      <exclude>META-INF/MANIFEST.MF</exclude>
                      <exclude>META-INF/services/**</exclude>
                      <exclude>META-INF/versions/**</exclude>
                    </excludes>
                  </filter>
                  <filter>
                    <artifact>io.lockstep:lockstep-client</artifact>
                    <excludes>
                      <exclude>META-INF/MANIFEST.MF</exclude>
                    </excludes>
                  </filter>
                  <filter>
                    <artifact>io.lockstep:lockstep-ha</artifact>
                    <excludes>
                      <exclude>META-INF/MANIFEST.MF</exclude>
                    </excludes>
                  </filter>
                </filters>
                <transformers>
                  <transformer implementation="org.apache.maven.plugins.shade.resource.AppendingTransformer">
                    <resource>META-INF/NOTICE</resource>
                  </transformer>
                </transformers>
              </configuration>
            </execution>
          </executions>
        </plugin>
        <plugin>
          <groupId>org.codehaus.mojo</groupId>
          <artifactId>flatten-maven-plugin</artifactId>
          <configuration>
            <pomElements>
              <dependencies>remove</dependencies>
            </pomElements>
          </configuration>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-failsafe-plugin</artifactId>
          <configuration>
            <argLine>@{jvm.agent} ${jvm.access} -ea -XX:TieredStopAtLevel=1</argLine>
            <redirectTestOutputToFile>true</redirectTestOutputToFile>
            <systemPropertyVariables>
              <lockstep.home>${maven.multiModuleProjectDirectory}</lockstep.home>
            </systemPropertyVariables>
          </configuration>
        </plugin>
      </plugins>
    </pluginManagement>
  </build>
</project>
