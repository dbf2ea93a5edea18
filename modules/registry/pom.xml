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
  <artifactId>registry</artifactId>
  <description>The schema registry as a state machine: subjects, compatibility, and decoding by schema.</description>
  <properties>
    <!-- The tests of limits copy and parse very large texts, which is slow without optimised code. -->
    <tests.jit></tests.jit>
  </properties>
  <dependencies>
    <dependency><groupId>io.millrace</groupId><artifactId>model</artifactId></dependency>
    <dependency><groupId>io.millrace</groupId><artifactId>json</artifactId></dependency>
    <dependency><groupId>tools.jackson.core</groupId><artifactId>jackson-core</artifactId><version>${jackson.version}</version></dependency>
    <dependency>
      <groupId>org.apache.avro</groupId><artifactId>avro</artifactId>
      <!-- Only for Avro's container files, which have no use here. -->
      <exclusions><exclusion><groupId>org.apache.commons</groupId><artifactId>commons-compress</artifactId></exclusion></exclusions>
    </dependency>
    <dependency>
      <groupId>com.squareup.wire</groupId><artifactId>wire-schema-jvm</artifactId>
      <!-- Only for generating code; the parser does not need them. -->
      <exclusions>
        <exclusion><groupId>com.google.guava</groupId><artifactId>guava</artifactId></exclusion>
        <exclusion><groupId>com.palantir.javapoet</groupId><artifactId>javapoet</artifactId></exclusion>
        <exclusion><groupId>com.squareup</groupId><artifactId>kotlinpoet-jvm</artifactId></exclusion>
        <exclusion><groupId>org.jetbrains</groupId><artifactId>annotations</artifactId></exclusion>
      </exclusions>
    </dependency>
    <dependency><groupId>com.google.protobuf</groupId><artifactId>protobuf-java</artifactId></dependency>
    <dependency>
      <groupId>com.networknt</groupId><artifactId>json-schema-validator</artifactId>
      <!-- Only for schemas in YAML. -->
      <exclusions>
        <exclusion><groupId>tools.jackson.dataformat</groupId><artifactId>jackson-dataformat-yaml</artifactId></exclusion>
      </exclusions>
    </dependency>
    <dependency><groupId>com.google.re2j</groupId><artifactId>re2j</artifactId></dependency>
    <dependency><groupId>io.millrace</groupId><artifactId>model</artifactId><type>test-jar</type><scope>test</scope></dependency>
  </dependencies>
</project>
