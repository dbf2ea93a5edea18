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
  <artifactId>coordinator</artifactId>
  <description>Group and transaction coordinators, as state machines.</description>
  <dependencies>
    <dependency><groupId>io.millrace</groupId><artifactId>model</artifactId></dependency>
    <dependency><groupId>io.millrace</groupId><artifactId>config</artifactId></dependency>
    <dependency><groupId>com.google.re2j</groupId><artifactId>re2j</artifactId></dependency>
    <!-- Kafka's own assignors, to compare ours with; no part of the product. -->
    <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka-group-coordinator</artifactId><version>${kafka.version}</version><scope>test</scope></dependency>
    <dependency><groupId>io.millrace</groupId><artifactId>model</artifactId><type>test-jar</type><scope>test</scope></dependency>
  </dependencies>
</project>
