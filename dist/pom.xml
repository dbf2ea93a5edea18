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
  <artifactId>dist</artifactId>
  <description>The distribution: bin/, lib/, docs/ and examples/. Holds the tests of the launcher and of the module structure.</description>

  <properties>
    <tests.deferred>false</tests.deferred>
    <maven.build.timestamp.format>yyyy-MM-dd HH:mm:ss.SSS Z</maven.build.timestamp.format>
    <unpacked>${project.build.directory}/millrace</unpacked>
  </properties>

  <dependencies>
    <dependency><groupId>io.millrace</groupId><artifactId>node</artifactId></dependency>
    <dependency><groupId>io.millrace</groupId><artifactId>cli</artifactId></dependency>
    <dependency><groupId>io.millrace</groupId><artifactId>sim</artifactId></dependency>
    <dependency><groupId>io.millrace</groupId><artifactId>registry</artifactId></dependency>
    <!-- Only for building packages; it is not in the distribution. -->
    <dependency><groupId>org.apache.commons</groupId><artifactId>commons-compress</artifactId><scope>provided</scope></dependency>
    <!-- The schemas of Kubernetes as classes, of which only the models are used. -->
    <dependency>
      <groupId>io.kubernetes</groupId><artifactId>client-java-api</artifactId><scope>test</scope>
      <exclusions>
        <exclusion><groupId>com.fasterxml.jackson.core</groupId><artifactId>*</artifactId></exclusion>
        <exclusion><groupId>com.squareup.okhttp3</groupId><artifactId>*</artifactId></exclusion>
        <exclusion><groupId>io.swagger</groupId><artifactId>*</artifactId></exclusion>
        <exclusion><groupId>org.apache.commons</groupId><artifactId>*</artifactId></exclusion>
      </exclusions>
    </dependency>
    <dependency><groupId>io.millrace</groupId><artifactId>model</artifactId><type>test-jar</type><scope>test</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <!-- Filled anew, so that a jar that is no longer needed is gone; the caches in aot/ stay. -->
        <artifactId>maven-clean-plugin</artifactId>
        <executions>
          <execution>
            <id>empty-folders</id>
            <phase>package</phase>
            <goals><goal>clean</goal></goals>
            <configuration>
              <excludeDefaultDirectories>true</excludeDefaultDirectories>
              <filesets>
                <fileset><directory>${unpacked}/lib</directory></fileset>
                <fileset><directory>${unpacked}/bin</directory></fileset>
                <fileset><directory>${unpacked}/docs</directory></fileset>
                <fileset><directory>${unpacked}/examples</directory></fileset>
                <fileset><directory>${unpacked}/deploy</directory></fileset>
              </filesets>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <id>fill-lib</id>
            <phase>package</phase>
            <goals><goal>copy-dependencies</goal></goals>
            <configuration>
              <outputDirectory>${unpacked}/lib</outputDirectory>
              <includeScope>runtime</includeScope>
              <prependGroupId>true</prependGroupId>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-antrun-plugin</artifactId>
        <executions>
          <execution>
            <id>unpacked</id>
            <phase>package</phase>
            <goals><goal>run</goal></goals>
            <configuration>
              <target>
                <copy todir="${unpacked}/bin" file="${project.basedir}/../bin/millrace" preservelastmodified="true"/>
                <chmod file="${unpacked}/bin/millrace" perm="755"/>
                <copy todir="${unpacked}" preservelastmodified="true">
                  <fileset dir="${project.basedir}/.." includes="CHANGELOG.md,LICENSE,NOTICE,docs/**,examples/**,deploy/**" excludes="docs/decisions/**,**/node_modules/**"/>
                  <fileset dir="${project.basedir}/src/main/assembly" includes="README.md"/>
                </copy>
                <!-- Dated to the start of this build: bin/millrace compares the sources with it. -->
                <touch file="${unpacked}/.built" datetime="${maven.build.timestamp}" pattern="yyyy-MM-dd HH:mm:ss.SSS Z"/>
              </target>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-assembly-plugin</artifactId>
        <executions>
          <execution>
            <id>tarball</id>
            <phase>package</phase>
            <goals><goal>single</goal></goals>
            <configuration>
              <finalName>millrace-${project.version}</finalName>
              <appendAssemblyId>false</appendAssemblyId>
              <attach>false</attach>
              <descriptors><descriptor>src/main/assembly/tarball.xml</descriptor></descriptors>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <!-- What was packed, unpacked again and looked at. -->
        <artifactId>maven-failsafe-plugin</artifactId>
        <configuration>
          <includes><include>**/*Scenario.java</include></includes>
          <argLine>${tests.jit}</argLine>
          <systemPropertyVariables>
            <dist.tarball>${project.build.directory}/millrace-${project.version}.tar.gz</dist.tarball>
            <dist.version>${project.version}</dist.version>
          </systemPropertyVariables>
        </configuration>
        <executions>
          <execution><goals><goal>integration-test</goal><goal>verify</goal></goals></execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile><id>checks</id><properties><maven.test.skip>false</maven.test.skip></properties></profile>
    <profile>
      <!-- Only for the build order: tests of this and later modules measure waits, so they need an idle machine. -->
      <id>nightly</id>
      <dependencies>
        <dependency>
          <groupId>io.millrace</groupId><artifactId>simulations</artifactId><version>${project.version}</version>
          <type>pom</type><scope>test</scope>
          <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
        </dependency>
      </dependencies>
    </profile>
    <profile>
      <!-- mvn -Ppackages package: an archive with a Java runtime, a Debian package and a container image. -->
      <id>packages</id>
      <build>
        <plugins>
          <plugin>
            <groupId>org.codehaus.mojo</groupId>
            <artifactId>exec-maven-plugin</artifactId>
            <executions>
              <execution>
                <id>packages</id>
                <phase>package</phase>
                <goals><goal>exec</goal></goals>
                <configuration>
                  <executable>${jdk25.java}</executable>
                  <classpathScope>compile</classpathScope>
                  <arguments>
                    <argument>-classpath</argument>
                    <classpath/>
                    <argument>io.millrace.dist.packaging.Packages</argument>
                    <argument>${project.basedir}</argument>
                    <argument>${unpacked}</argument>
                    <argument>${project.build.directory}/packages</argument>
                    <argument>${project.version}</argument>
                  </arguments>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <!-- For dist/release, together with the profile packages. -->
      <id>release</id>
      <build>
        <plugins>
          <plugin>
            <groupId>org.cyclonedx</groupId>
            <artifactId>cyclonedx-maven-plugin</artifactId>
            <executions>
              <execution>
                <phase>prepare-package</phase>
                <goals><goal>makeBom</goal></goals>
                <configuration>
                  <projectType>application</projectType>
                  <outputFormat>json</outputFormat>
                  <includeProvidedScope>false</includeProvidedScope>
                  <skipAttach>true</skipAttach>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <groupId>org.codehaus.mojo</groupId>
            <artifactId>exec-maven-plugin</artifactId>
            <executions>
              <execution>
                <id>packages</id>
                <configuration>
                  <arguments combine.children="append">
                    <argument>${project.build.outputTimestamp}</argument>
                  </arguments>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
