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
  <artifactId>tiering</artifactId>
  <description>Tiered storage: uploads, reads, retention and compaction in an object store.</description>
  <dependencies>
    <dependency><groupId>io.millrace</groupId><artifactId>model</artifactId></dependency>
    <dependency><groupId>io.millrace</groupId><artifactId>config</artifactId></dependency>
    <dependency><groupId>io.millrace</groupId><artifactId>disk</artifactId></dependency>
    <dependency><groupId>io.millrace</groupId><artifactId>logdir</artifactId></dependency>
    <dependency><groupId>io.millrace</groupId><artifactId>log</artifactId></dependency>
    <dependency><groupId>io.millrace</groupId><artifactId>net</artifactId></dependency>
    <dependency><groupId>io.millrace</groupId><artifactId>store</artifactId></dependency>
    <dependency><groupId>io.millrace</groupId><artifactId>metadata</artifactId></dependency>
    <dependency><groupId>io.millrace</groupId><artifactId>coordinator</artifactId></dependency>
    <dependency><groupId>io.millrace</groupId><artifactId>replica</artifactId></dependency>
    <dependency><groupId>io.millrace</groupId><artifactId>quorum</artifactId></dependency>
    <dependency><groupId>io.millrace</groupId><artifactId>wire</artifactId></dependency>
    <dependency><groupId>io.millrace</groupId><artifactId>rpc</artifactId></dependency>
    <dependency><groupId>io.millrace</groupId><artifactId>client</artifactId></dependency>
    <dependency><groupId>io.millrace</groupId><artifactId>request</artifactId></dependency>
    <dependency><groupId>io.millrace</groupId><artifactId>queue</artifactId></dependency>
    <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka-clients</artifactId></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId></dependency>
    <dependency><groupId>io.millrace</groupId><artifactId>model</artifactId><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>org.tinylog</groupId><artifactId>slf4j-tinylog</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.tinylog</groupId><artifactId>tinylog-impl</artifactId><scope>test</scope></dependency>
  </dependencies>
</project>
