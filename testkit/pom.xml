<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.millrace</groupId>
    <artifactId>millrace</artifactId>
    <version>0.7.0</version>
  </parent>
  <artifactId>millrace-test</artifactId>
  <description>Starts Millrace for the tests of applications: a builder, and an extension for JUnit.</description>
  <properties>
    <tests.deferred>false</tests.deferred>
    <!-- Only the nodes need Java 25. -->
    <maven.compiler.release>17</maven.compiler.release>
    <distribution>${project.build.outputDirectory}/io/millrace/test/distribution.zip</distribution>
    <!-- Only the nightly tier takes the time for a start-up cache. -->
    <tests.aot>off</tests.aot>
  </properties>
  <!-- None of these reaches the class path of a user. -->
  <dependencies>
    <dependency><groupId>org.jspecify</groupId><artifactId>jspecify</artifactId><scope>provided</scope></dependency>
    <dependency><groupId>org.junit.jupiter</groupId><artifactId>junit-jupiter-api</artifactId><scope>provided</scope></dependency>
    <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka-clients</artifactId><scope>test</scope></dependency>
    <dependency>
      <!-- Only for the build order. -->
      <groupId>io.millrace</groupId><artifactId>dist</artifactId><version>${project.version}</version><type>pom</type><scope>test</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
  </dependencies>
  <build>
    <plugins>
      <plugin>
        <artifactId>maven-antrun-plugin</artifactId>
        <executions>
          <execution>
            <id>distribution</id>
            <phase>prepare-package</phase>
            <goals><goal>run</goal></goals>
            <configuration>
              <target>
                <delete file="${distribution}"/>
                <zip destfile="${distribution}" basedir="${project.basedir}/../dist/target/millrace"
                     includes="bin/*,lib/*,LICENSE,NOTICE" compress="false" modificationtime="01/01/2026 12:00 PM"/>
                <checksum file="${distribution}" algorithm="SHA-256" forceoverwrite="true"/>
              </target>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-jar-plugin</artifactId>
        <configuration><archive><compress>false</compress></archive></configuration>
      </plugin>
      <plugin>
        <artifactId>maven-failsafe-plugin</artifactId>
        <configuration>
          <includes><include>**/*Scenario.java</include></includes>
          <argLine>@{argLine} ${tests.jit} --enable-native-access=ALL-UNNAMED -Xmx512m</argLine>
          <trimStackTrace>false</trimStackTrace>
          <environmentVariables>
            <MILLRACE_AOT>${tests.aot}</MILLRACE_AOT>
            <XDG_CACHE_HOME>${project.build.directory}/cache</XDG_CACHE_HOME>
          </environmentVariables>
        </configuration>
        <executions>
          <execution><goals><goal>integration-test</goal><goal>verify</goal></goals></execution>
        </executions>
      </plugin>
    </plugins>
  </build>
  <profiles>
    <profile><id>nightly</id><properties><tests.aot>on</tests.aot></properties></profile>
  </profiles>
</project>
