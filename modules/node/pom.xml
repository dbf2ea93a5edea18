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
  <artifactId>node</artifactId>
  <description>Starts and stops a node.</description>
  <dependencies>
    <dependency><groupId>io.millrace</groupId><artifactId>model</artifactId></dependency>
    <dependency><groupId>io.millrace</groupId><artifactId>model</artifactId><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>io.millrace</groupId><artifactId>config</artifactId></dependency>
    <dependency><groupId>io.millrace</groupId><artifactId>wire</artifactId></dependency>
    <dependency><groupId>io.millrace</groupId><artifactId>json</artifactId></dependency>
    <dependency><groupId>io.millrace</groupId><artifactId>certificate</artifactId></dependency>
    <dependency><groupId>io.millrace</groupId><artifactId>disk</artifactId></dependency>
    <dependency><groupId>io.millrace</groupId><artifactId>logdir</artifactId></dependency>
    <dependency><groupId>io.millrace</groupId><artifactId>log</artifactId></dependency>
    <dependency><groupId>io.millrace</groupId><artifactId>net</artifactId></dependency>
    <dependency><groupId>io.millrace</groupId><artifactId>metadata</artifactId></dependency>
    <dependency><groupId>io.millrace</groupId><artifactId>coordinator</artifactId></dependency>
    <dependency><groupId>io.millrace</groupId><artifactId>replica</artifactId></dependency>
    <dependency><groupId>io.millrace</groupId><artifactId>rpc</artifactId></dependency>
    <dependency><groupId>io.millrace</groupId><artifactId>quorum</artifactId></dependency>
    <dependency><groupId>io.millrace</groupId><artifactId>store</artifactId></dependency>
    <dependency><groupId>io.millrace</groupId><artifactId>tiering</artifactId></dependency>
    <dependency><groupId>io.millrace</groupId><artifactId>link</artifactId></dependency>
    <dependency><groupId>io.millrace</groupId><artifactId>client</artifactId></dependency>
    <dependency><groupId>io.millrace</groupId><artifactId>request</artifactId></dependency>
    <dependency><groupId>io.millrace</groupId><artifactId>queue</artifactId></dependency>
    <dependency><groupId>io.millrace</groupId><artifactId>broker</artifactId></dependency>
    <dependency><groupId>io.millrace</groupId><artifactId>http</artifactId></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId></dependency>
    <dependency><groupId>com.nimbusds</groupId><artifactId>nimbus-jose-jwt</artifactId></dependency>
    <dependency><groupId>com.nimbusds</groupId><artifactId>oauth2-oidc-sdk</artifactId></dependency>
  </dependencies>
</project>
