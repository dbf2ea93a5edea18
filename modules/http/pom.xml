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
  <artifactId>http</artifactId>
  <description>HTTP server: health checks, metrics and the REST API.</description>
  <dependencies>
    <dependency><groupId>io.millrace</groupId><artifactId>model</artifactId></dependency>
    <dependency><groupId>io.millrace</groupId><artifactId>config</artifactId></dependency>
    <dependency><groupId>io.millrace</groupId><artifactId>wire</artifactId></dependency>
    <dependency><groupId>io.millrace</groupId><artifactId>json</artifactId></dependency>
    <dependency><groupId>io.millrace</groupId><artifactId>client</artifactId></dependency>
    <dependency><groupId>io.millrace</groupId><artifactId>metadata</artifactId></dependency>
    <dependency><groupId>io.millrace</groupId><artifactId>registry</artifactId></dependency>
    <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka-clients</artifactId></dependency>
    <dependency><groupId>tools.jackson.core</groupId><artifactId>jackson-core</artifactId><version>${jackson.version}</version></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId></dependency>
    <dependency><groupId>org.eclipse.jetty</groupId><artifactId>jetty-server</artifactId></dependency>
    <dependency><groupId>org.eclipse.jetty.http2</groupId><artifactId>jetty-http2-server</artifactId></dependency>
    <dependency><groupId>io.prometheus</groupId><artifactId>prometheus-metrics-core</artifactId></dependency>
    <dependency><groupId>io.prometheus</groupId><artifactId>prometheus-metrics-exposition-textformats</artifactId></dependency>
    <dependency><groupId>io.prometheus</groupId><artifactId>prometheus-metrics-instrumentation-jvm</artifactId></dependency>
    <dependency><groupId>org.tinylog</groupId><artifactId>slf4j-tinylog</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.tinylog</groupId><artifactId>tinylog-impl</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.millrace</groupId><artifactId>client</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>io.millrace</groupId><artifactId>model</artifactId><type>test-jar</type><scope>test</scope></dependency>
  </dependencies>
</project>
