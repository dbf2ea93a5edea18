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
  <artifactId>store</artifactId>
  <description>Object stores: S3 and compatible services, Azure Blob Storage, and folders.</description>
  <dependencies>
    <dependency><groupId>io.millrace</groupId><artifactId>model</artifactId></dependency>
    <dependency><groupId>io.millrace</groupId><artifactId>config</artifactId></dependency>
    <dependency><groupId>software.amazon.awssdk</groupId><artifactId>s3</artifactId></dependency>
    <dependency><groupId>software.amazon.awssdk</groupId><artifactId>apache5-client</artifactId></dependency>
    <!-- For web identity tokens, and for profiles that assume a role. -->
    <dependency><groupId>software.amazon.awssdk</groupId><artifactId>sts</artifactId></dependency>
    <dependency><groupId>com.azure</groupId><artifactId>azure-storage-blob</artifactId></dependency>
    <dependency><groupId>com.microsoft.azure</groupId><artifactId>msal4j</artifactId></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId></dependency>
    <dependency><groupId>org.tinylog</groupId><artifactId>slf4j-tinylog</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.tinylog</groupId><artifactId>tinylog-impl</artifactId><scope>test</scope></dependency>
  </dependencies>
  <build>
    <plugins>
      <plugin>
        <!-- The S3 server of the quick tier runs in a process of its own, with its own libraries. -->
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <id>s3proxy</id>
            <phase>generate-test-resources</phase>
            <goals><goal>copy</goal></goals>
            <configuration>
              <skip>${maven.test.skip}</skip>
              <outputDirectory>${project.build.directory}</outputDirectory>
              <artifactItems>
                <artifactItem>
                  <groupId>org.gaul</groupId><artifactId>s3proxy</artifactId><version>${s3proxy.version}</version>
                  <classifier>jar-with-dependencies</classifier><destFileName>s3proxy.jar</destFileName>
                </artifactItem>
              </artifactItems>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
