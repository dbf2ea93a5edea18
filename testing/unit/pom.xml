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
  <artifactId>unit</artifactId>
  <description>Runs the unit tests of all modules in one JVM.</description>
  <properties>
    <!-- There is no jar. -->
    <maven.install.skip>true</maven.install.skip>
    <tests.deferred>false</tests.deferred>
    <argLine>-XX:+UseSerialGC -Xms3g -Xmx3g -XX:+IgnoreUnrecognizedVMOptions -XX:+UseTransparentHugePages</argLine>
  </properties>
  <dependencies>
    <!-- First, because it replaces classes of Ratis. -->
    <dependency><groupId>io.millrace</groupId><artifactId>quorum</artifactId></dependency>
    <dependency><groupId>io.millrace</groupId><artifactId>node</artifactId></dependency>
    <dependency><groupId>io.millrace</groupId><artifactId>cli</artifactId></dependency>
    <dependency><groupId>io.millrace</groupId><artifactId>registry</artifactId></dependency>
    <dependency><groupId>io.millrace</groupId><artifactId>faults</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>io.millrace</groupId><artifactId>model</artifactId><version>${project.version}</version><type>test-jar</type></dependency>
    <dependency><groupId>io.millrace</groupId><artifactId>config</artifactId><version>${project.version}</version><type>test-jar</type></dependency>
    <dependency><groupId>io.millrace</groupId><artifactId>checker</artifactId><version>${project.version}</version><type>test-jar</type></dependency>
    <dependency><groupId>io.millrace</groupId><artifactId>wire</artifactId><version>${project.version}</version><type>test-jar</type></dependency>
    <dependency><groupId>io.millrace</groupId><artifactId>json</artifactId><version>${project.version}</version><type>test-jar</type></dependency>
    <dependency><groupId>io.millrace</groupId><artifactId>certificate</artifactId><version>${project.version}</version><type>test-jar</type></dependency>
    <dependency><groupId>io.millrace</groupId><artifactId>disk</artifactId><version>${project.version}</version><type>test-jar</type></dependency>
    <dependency><groupId>io.millrace</groupId><artifactId>logdir</artifactId><version>${project.version}</version><type>test-jar</type></dependency>
    <dependency><groupId>io.millrace</groupId><artifactId>log</artifactId><version>${project.version}</version><type>test-jar</type></dependency>
    <dependency><groupId>io.millrace</groupId><artifactId>net</artifactId><version>${project.version}</version><type>test-jar</type></dependency>
    <dependency><groupId>io.millrace</groupId><artifactId>store</artifactId><version>${project.version}</version><type>test-jar</type></dependency>
    <dependency><groupId>io.millrace</groupId><artifactId>metadata</artifactId><version>${project.version}</version><type>test-jar</type></dependency>
    <dependency><groupId>io.millrace</groupId><artifactId>coordinator</artifactId><version>${project.version}</version><type>test-jar</type></dependency>
    <dependency><groupId>io.millrace</groupId><artifactId>registry</artifactId><version>${project.version}</version><type>test-jar</type></dependency>
    <dependency><groupId>io.millrace</groupId><artifactId>rpc</artifactId><version>${project.version}</version><type>test-jar</type></dependency>
    <dependency><groupId>io.millrace</groupId><artifactId>replica</artifactId><version>${project.version}</version><type>test-jar</type></dependency>
    <dependency><groupId>io.millrace</groupId><artifactId>quorum</artifactId><version>${project.version}</version><type>test-jar</type></dependency>
    <dependency><groupId>io.millrace</groupId><artifactId>client</artifactId><version>${project.version}</version><type>test-jar</type></dependency>
    <dependency><groupId>io.millrace</groupId><artifactId>request</artifactId><version>${project.version}</version><type>test-jar</type></dependency>
    <dependency><groupId>io.millrace</groupId><artifactId>tiering</artifactId><version>${project.version}</version><type>test-jar</type></dependency>
    <dependency><groupId>io.millrace</groupId><artifactId>link</artifactId><version>${project.version}</version><type>test-jar</type></dependency>
    <dependency><groupId>io.millrace</groupId><artifactId>queue</artifactId><version>${project.version}</version><type>test-jar</type></dependency>
    <dependency><groupId>io.millrace</groupId><artifactId>broker</artifactId><version>${project.version}</version><type>test-jar</type></dependency>
    <dependency><groupId>io.millrace</groupId><artifactId>http</artifactId><version>${project.version}</version><type>test-jar</type></dependency>
    <dependency><groupId>io.millrace</groupId><artifactId>node</artifactId><version>${project.version}</version><type>test-jar</type></dependency>
    <dependency><groupId>io.millrace</groupId><artifactId>cli</artifactId><version>${project.version}</version><type>test-jar</type></dependency>
    <dependency><groupId>io.millrace</groupId><artifactId>faults</artifactId><version>${project.version}</version><type>test-jar</type></dependency>
    <!-- Maven does not pass on the libraries that only the tests of a module use. -->
    <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka-server</artifactId><version>${kafka.version}</version></dependency>
    <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka-group-coordinator</artifactId><version>${kafka.version}</version></dependency>
    <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka-transaction-coordinator</artifactId><version>${kafka.version}</version></dependency>
    <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka-share-coordinator</artifactId><version>${kafka.version}</version></dependency>
    <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka-storage</artifactId><version>${kafka.version}</version></dependency>
    <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka-metadata</artifactId><version>${kafka.version}</version></dependency>
  </dependencies>
  <build>
    <plugins>
      <plugin>
        <artifactId>maven-surefire-plugin</artifactId>
        <configuration>
          <dependenciesToScan><dependency>io.millrace:*:test-jar</dependency></dependenciesToScan>
        </configuration>
      </plugin>
      <plugin>
        <artifactId>maven-jar-plugin</artifactId>
        <configuration><skipIfEmpty>true</skipIfEmpty></configuration>
      </plugin>
    </plugins>
  </build>
  <profiles>
    <profile><id>full</id><properties><tests.jit>${tests.jit.long}</tests.jit></properties></profile>
  </profiles>
</project>
