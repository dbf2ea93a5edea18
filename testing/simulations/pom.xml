<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.millrace</groupId>
    <artifactId>millrace</artifactId>
    <version>0.7.0</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>simulations</artifactId>
  <description>Runs the tests of sim, so that the modules that depend on sim need not wait for them.</description>
  <properties>
    <!-- There is no jar. -->
    <maven.install.skip>true</maven.install.skip>
    <tests.deferred>false</tests.deferred>
    <tests.priority></tests.priority>
    <argLine>-XX:+UseSerialGC -Xms2g -Xmx2g -Xmn1500m -XX:+IgnoreUnrecognizedVMOptions -XX:+UseTransparentHugePages ${tests.priority}</argLine>
  </properties>
  <dependencies>
    <dependency><groupId>io.millrace</groupId><artifactId>quorum</artifactId></dependency>
    <dependency><groupId>io.millrace</groupId><artifactId>sim</artifactId></dependency>
    <dependency><groupId>io.millrace</groupId><artifactId>sim</artifactId><version>${project.version}</version><type>test-jar</type></dependency>
    <dependency><groupId>io.millrace</groupId><artifactId>quorum</artifactId><version>${project.version}</version><type>test-jar</type></dependency>
    <dependency><groupId>io.millrace</groupId><artifactId>model</artifactId><version>${project.version}</version><type>test-jar</type></dependency>
  </dependencies>
  <build>
    <testResources>
      <testResource><directory>../sim/src/test/resources</directory><includes><include>*.properties</include></includes></testResource>
    </testResources>
    <plugins>
      <plugin>
        <artifactId>maven-surefire-plugin</artifactId>
        <configuration>
          <dependenciesToScan><dependency>io.millrace:sim:test-jar</dependency></dependenciesToScan>
          <systemPropertyVariables>
            <slf4j.provider>io.millrace.sim.cluster.SimulationLogProvider</slf4j.provider>
          </systemPropertyVariables>
        </configuration>
      </plugin>
      <plugin>
        <artifactId>maven-jar-plugin</artifactId>
        <configuration><skipIfEmpty>true</skipIfEmpty></configuration>
      </plugin>
    </plugins>
  </build>
  <profiles>
    <profile>
      <id>full</id>
      <properties>
        <tests.jit>${tests.jit.long}</tests.jit>
        <!-- The simulations only compute, and run beside nodes that must answer in time. -->
        <tests.priority>
          -XX:-PrintWarnings -XX:ThreadPriorityPolicy=1 -XX:JavaPriority5_To_OSPriority=8 -XX:VMThreadPriority=8 -XX:CompilerThreadPriority=4
        </tests.priority>
      </properties>
    </profile>
  </profiles>
</project>
