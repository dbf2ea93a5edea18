<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <groupId>io.millrace</groupId>
  <artifactId>millrace</artifactId>
  <version>0.7.0</version>
  <packaging>pom</packaging>
  <name>Millrace</name>
  <description>A distributed message queue that speaks Kafka's protocol. ARCHITECTURE.md describes the modules.</description>

  <!-- In the order of their layers: a module may depend on modules before it in this list. -->
  <modules>
    <module>modules/model</module>
    <module>modules/config</module>
    <module>testing/checker</module>
    <module>modules/wire</module>
    <module>modules/json</module>
    <module>modules/certificate</module>
    <module>modules/disk</module>
    <module>modules/logdir</module>
    <module>modules/log</module>
    <module>modules/net</module>
    <module>modules/store</module>
    <module>modules/metadata</module>
    <module>modules/coordinator</module>
    <module>modules/registry</module>
    <module>modules/rpc</module>
    <module>modules/replica</module>
    <module>modules/quorum</module>
    <module>modules/client</module>
    <module>modules/request</module>
    <module>modules/tiering</module>
    <module>modules/link</module>
    <module>modules/queue</module>
    <module>modules/broker</module>
    <module>modules/http</module>
    <module>modules/node</module>
    <module>modules/cli</module>
    <module>testing/sim</module>
    <module>testing/fuzz</module>
    <module>dist</module>
    <module>testkit</module>
    <module>testing/system-tests/faults</module>
    <module>testing/unit</module>
    <module>testing/simulations</module>
    <module>testing/acceptance</module>
  </modules>

  <properties>
    <maven.compiler.release>25</maven.compiler.release>
    <!-- Maven on a JDK 25 selects no toolchain, and the java on the PATH may be another. -->
    <jdk25.java>${java.home}/bin/java</jdk25.java>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <project.build.outputTimestamp>2026-11-21T00:00:00Z</project.build.outputTimestamp>
    <kafka.version>4.4.0</kafka.version>
    <zstd.version>1.6.0-3</zstd.version>
    <lz4.version>1.17.1</lz4.version>
    <snappy.version>1.1.10.13</snappy.version>
    <re2j.version>1.9</re2j.version>
    <ratis.version>3.3.0</ratis.version>
    <slf4j.version>2.0.20</slf4j.version>
    <tinylog.version>2.8.1</tinylog.version>
    <picocli.version>4.7.7</picocli.version>
    <fastcsv.version>4.4.1</fastcsv.version>
    <snakeyaml.version>3.2</snakeyaml.version>
    <prometheus.version>1.10.0</prometheus.version>
    <jetty.version>12.1.15</jetty.version>
    <avro.version>1.12.2</avro.version>
    <wire.version>7.2.2</wire.version>
    <protobuf.version>4.37.1</protobuf.version>
    <json-schema-validator.version>3.0.9</json-schema-validator.version>
    <jackson.version>3.3.1</jackson.version>
    <nimbus.version>10.11.2</nimbus.version>
    <nimbus-oidc.version>11.39.1</nimbus-oidc.version>
    <amqp-client.version>5.39.0</amqp-client.version>
    <bouncycastle.version>1.87</bouncycastle.version>
    <aws-sdk.version>2.61.10</aws-sdk.version>
    <azure-blob.version>12.37.3</azure-blob.version>
    <msal4j.version>1.26.1</msal4j.version>
    <jackson2.version>2.23.1</jackson2.version>
    <s3proxy.version>4.1.0</s3proxy.version>
    <jazzer.version>0.30.0</jazzer.version>
    <commons-compress.version>1.28.0</commons-compress.version>
    <kubernetes-client.version>27.0.1</kubernetes-client.version>
    <jol.version>0.17</jol.version>
    <jspecify.version>1.0.1</jspecify.version>
    <junit.version>6.1.3</junit.version>
    <errorprone.version>2.54.0</errorprone.version>
    <nullaway.version>0.14.4</nullaway.version>
    <palantir-java-format.version>2.103.0</palantir-java-format.version>
    <!-- The quick tier of tests; the profiles full and nightly are the others (HACKING.md). -->
    <tests.tier>quick</tests.tier>
    <excludedGroups>full | nightly</excludedGroups>
    <seeds.percent>2</seeds.percent>
    <cases.step>5</cases.step>
    <!-- Most test JVMs run for seconds: optimising their code takes longer than it saves. -->
    <tests.jit>-XX:TieredStopAtLevel=1</tests.jit>
    <!-- For test JVMs that run for minutes, but through much code: they optimise later, and inline less. -->
    <tests.jit.long>
      -XX:Tier4InvocationThreshold=20000 -XX:Tier4MinInvocationThreshold=5000 -XX:Tier4CompileThreshold=40000
      -XX:FreqInlineSize=100 -XX:InlineSmallCode=800 -XX:MaxInlineLevel=6 -XX:+UseCompactObjectHeaders
    </tests.jit.long>
    <!-- Whether a module leaves its tests to testing/unit or testing/simulations: see the profile whole-build. -->
    <tests.deferred>false</tests.deferred>
    <!-- Huge pages save a quarter of the time on a virtual machine. Only Linux knows the option. -->
    <argLine>-XX:+UseSerialGC -Xms400m -XX:+IgnoreUnrecognizedVMOptions -XX:+UseTransparentHugePages</argLine>
    <maven.test.redirectTestOutputToFile>true</maven.test.redirectTestOutputToFile>
  </properties>

  <dependencyManagement>
    <dependencies>
      <dependency><groupId>io.millrace</groupId><artifactId>model</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.millrace</groupId><artifactId>model</artifactId><version>${project.version}</version><type>test-jar</type></dependency>
      <dependency><groupId>io.millrace</groupId><artifactId>config</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.millrace</groupId><artifactId>wire</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.millrace</groupId><artifactId>json</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.millrace</groupId><artifactId>certificate</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.millrace</groupId><artifactId>disk</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.millrace</groupId><artifactId>logdir</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.millrace</groupId><artifactId>checker</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.millrace</groupId><artifactId>log</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.millrace</groupId><artifactId>net</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.millrace</groupId><artifactId>store</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.millrace</groupId><artifactId>metadata</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.millrace</groupId><artifactId>coordinator</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.millrace</groupId><artifactId>registry</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.millrace</groupId><artifactId>rpc</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.millrace</groupId><artifactId>replica</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.millrace</groupId><artifactId>quorum</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.millrace</groupId><artifactId>client</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.millrace</groupId><artifactId>tiering</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.millrace</groupId><artifactId>link</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.millrace</groupId><artifactId>request</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.millrace</groupId><artifactId>request</artifactId><version>${project.version}</version><type>test-jar</type></dependency>
      <dependency><groupId>io.millrace</groupId><artifactId>queue</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.millrace</groupId><artifactId>broker</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.millrace</groupId><artifactId>http</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.millrace</groupId><artifactId>node</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.millrace</groupId><artifactId>cli</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.millrace</groupId><artifactId>sim</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka-clients</artifactId><version>${kafka.version}</version></dependency>
      <dependency><groupId>com.github.luben</groupId><artifactId>zstd-jni</artifactId><version>${zstd.version}</version></dependency>
      <dependency><groupId>at.yawk.lz4</groupId><artifactId>lz4-java</artifactId><version>${lz4.version}</version></dependency>
      <dependency><groupId>org.xerial.snappy</groupId><artifactId>snappy-java</artifactId><version>${snappy.version}</version></dependency>
      <dependency><groupId>com.google.re2j</groupId><artifactId>re2j</artifactId><version>${re2j.version}</version></dependency>
      <dependency><groupId>org.apache.ratis</groupId><artifactId>ratis-server</artifactId><version>${ratis.version}</version></dependency>
      <dependency><groupId>org.apache.ratis</groupId><artifactId>ratis-metrics-default</artifactId><version>${ratis.version}</version></dependency>
      <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId><version>${slf4j.version}</version></dependency>
      <dependency><groupId>org.tinylog</groupId><artifactId>slf4j-tinylog</artifactId><version>${tinylog.version}</version></dependency>
      <dependency><groupId>org.tinylog</groupId><artifactId>tinylog-impl</artifactId><version>${tinylog.version}</version></dependency>
      <dependency><groupId>info.picocli</groupId><artifactId>picocli</artifactId><version>${picocli.version}</version></dependency>
      <dependency><groupId>de.siegmar</groupId><artifactId>fastcsv</artifactId><version>${fastcsv.version}</version></dependency>
      <dependency><groupId>org.snakeyaml</groupId><artifactId>snakeyaml-engine</artifactId><version>${snakeyaml.version}</version></dependency>
      <dependency><groupId>org.eclipse.jetty</groupId><artifactId>jetty-server</artifactId><version>${jetty.version}</version></dependency>
      <dependency><groupId>org.eclipse.jetty.http2</groupId><artifactId>jetty-http2-server</artifactId><version>${jetty.version}</version></dependency>
      <dependency><groupId>io.prometheus</groupId><artifactId>prometheus-metrics-core</artifactId><version>${prometheus.version}</version></dependency>
      <dependency><groupId>io.prometheus</groupId><artifactId>prometheus-metrics-exposition-textformats</artifactId><version>${prometheus.version}</version></dependency>
      <dependency><groupId>io.prometheus</groupId><artifactId>prometheus-metrics-instrumentation-jvm</artifactId><version>${prometheus.version}</version></dependency>
      <dependency><groupId>org.apache.avro</groupId><artifactId>avro</artifactId><version>${avro.version}</version></dependency>
      <dependency><groupId>com.squareup.wire</groupId><artifactId>wire-schema-jvm</artifactId><version>${wire.version}</version></dependency>
      <dependency><groupId>com.google.protobuf</groupId><artifactId>protobuf-java</artifactId><version>${protobuf.version}</version></dependency>
      <dependency><groupId>com.networknt</groupId><artifactId>json-schema-validator</artifactId><version>${json-schema-validator.version}</version></dependency>
      <dependency><groupId>tools.jackson.core</groupId><artifactId>jackson-databind</artifactId><version>${jackson.version}</version></dependency>
      <dependency><groupId>com.nimbusds</groupId><artifactId>nimbus-jose-jwt</artifactId><version>${nimbus.version}</version></dependency>
      <dependency><groupId>com.nimbusds</groupId><artifactId>oauth2-oidc-sdk</artifactId><version>${nimbus-oidc.version}</version></dependency>
      <dependency>
        <!-- Bridges use its blocking sockets, which need no Netty. -->
        <groupId>com.rabbitmq</groupId><artifactId>amqp-client</artifactId><version>${amqp-client.version}</version>
        <exclusions><exclusion><groupId>io.netty</groupId><artifactId>*</artifactId></exclusion></exclusions>
      </dependency>
      <dependency><groupId>org.bouncycastle</groupId><artifactId>bcprov-jdk18on</artifactId><version>${bouncycastle.version}</version></dependency>
      <dependency><groupId>org.bouncycastle</groupId><artifactId>bcutil-jdk18on</artifactId><version>${bouncycastle.version}</version></dependency>
      <dependency><groupId>org.bouncycastle</groupId><artifactId>bcpkix-jdk18on</artifactId><version>${bouncycastle.version}</version></dependency>
      <dependency>
        <groupId>software.amazon.awssdk</groupId><artifactId>s3</artifactId><version>${aws-sdk.version}</version>
        <exclusions><exclusion><groupId>software.amazon.awssdk</groupId><artifactId>netty-nio-client</artifactId></exclusion></exclusions>
      </dependency>
      <dependency>
        <groupId>software.amazon.awssdk</groupId><artifactId>sts</artifactId><version>${aws-sdk.version}</version>
        <exclusions><exclusion><groupId>software.amazon.awssdk</groupId><artifactId>netty-nio-client</artifactId></exclusion></exclusions>
      </dependency>
      <dependency><groupId>software.amazon.awssdk</groupId><artifactId>apache5-client</artifactId><version>${aws-sdk.version}</version></dependency>
      <dependency>
        <!-- Without Netty, and without the parser for queries of blobs. -->
        <groupId>com.azure</groupId><artifactId>azure-storage-blob</artifactId><version>${azure-blob.version}</version>
        <exclusions>
          <exclusion><groupId>com.azure</groupId><artifactId>azure-core-http-netty</artifactId></exclusion>
          <exclusion><groupId>com.azure</groupId><artifactId>azure-storage-internal-avro</artifactId></exclusion>
        </exclusions>
      </dependency>
      <dependency>
        <!-- Azure's SDK brings a later version of azure-json. -->
        <groupId>com.microsoft.azure</groupId><artifactId>msal4j</artifactId><version>${msal4j.version}</version>
        <exclusions><exclusion><groupId>com.azure</groupId><artifactId>azure-json</artifactId></exclusion></exclusions>
      </dependency>
      <!-- Avro and Azure's SDK share Jackson 2. -->
      <dependency><groupId>com.fasterxml.jackson</groupId><artifactId>jackson-bom</artifactId><version>${jackson2.version}</version><type>pom</type><scope>import</scope></dependency>
      <dependency><groupId>com.code-intelligence</groupId><artifactId>jazzer</artifactId><version>${jazzer.version}</version></dependency>
      <dependency><groupId>org.apache.commons</groupId><artifactId>commons-compress</artifactId><version>${commons-compress.version}</version></dependency>
      <dependency><groupId>io.kubernetes</groupId><artifactId>client-java-api</artifactId><version>${kubernetes-client.version}</version></dependency>
      <dependency><groupId>org.jspecify</groupId><artifactId>jspecify</artifactId><version>${jspecify.version}</version></dependency>
      <dependency><groupId>org.junit</groupId><artifactId>junit-bom</artifactId><version>${junit.version}</version><type>pom</type><scope>import</scope></dependency>
      <dependency>
        <!-- A KDC for tests, without what its shell and its logins with tokens need. With 2.1.2, the
             preauthentication of MIT Kerberos fails. -->
        <groupId>org.apache.kerby</groupId><artifactId>kerb-simplekdc</artifactId><version>2.1.0</version>
        <exclusions>
          <exclusion><groupId>org.apache.kerby</groupId><artifactId>token-provider</artifactId></exclusion>
          <exclusion><groupId>org.jline</groupId><artifactId>*</artifactId></exclusion>
          <exclusion><groupId>com.jcraft</groupId><artifactId>*</artifactId></exclusion>
          <exclusion><groupId>org.jboss.xnio</groupId><artifactId>*</artifactId></exclusion>
        </exclusions>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <dependencies>
    <dependency><groupId>org.jspecify</groupId><artifactId>jspecify</artifactId></dependency>
    <dependency><groupId>org.junit.jupiter</groupId><artifactId>junit-jupiter</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.junit.platform</groupId><artifactId>junit-platform-launcher</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.openjdk.jol</groupId><artifactId>jol-core</artifactId><version>${jol.version}</version><scope>test</scope></dependency>
  </dependencies>

  <build>
    <pluginManagement>
      <plugins>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-clean-plugin</artifactId><version>3.5.0</version></plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-resources-plugin</artifactId><version>3.5.0</version></plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-jar-plugin</artifactId><version>3.5.1</version></plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-antrun-plugin</artifactId><version>3.2.0</version></plugin>
        <plugin><groupId>org.cyclonedx</groupId><artifactId>cyclonedx-maven-plugin</artifactId><version>2.9.3</version></plugin>
        <plugin><groupId>org.codehaus.mojo</groupId><artifactId>exec-maven-plugin</artifactId><version>3.8.1</version></plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-dependency-plugin</artifactId><version>3.11.0</version></plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-assembly-plugin</artifactId><version>3.8.0</version></plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-failsafe-plugin</artifactId><version>3.7.0</version></plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-install-plugin</artifactId><version>3.2.0</version></plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-deploy-plugin</artifactId><version>3.2.0</version></plugin>
      </plugins>
    </pluginManagement>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-enforcer-plugin</artifactId>
        <version>3.8.0</version>
        <inherited>false</inherited>
        <executions>
          <execution>
            <goals><goal>enforce</goal></goals>
            <configuration><rules><requireMavenVersion><version>3.10</version></requireMavenVersion></rules></configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <!-- It is not marked as thread-safe, and .mvn/jvm.config hides the warning that each module would get: it
             writes its cache of JDKs for this pom, before any module starts. -->
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-toolchains-plugin</artifactId>
        <version>3.3.0</version>
        <executions>
          <execution>
            <goals><goal>select-jdk-toolchain</goal></goals>
            <configuration><version>[25,26)</version></configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-compiler-plugin</artifactId>
        <version>3.16.0</version>
        <configuration>
          <proc>none</proc>
          <compilerArgs>
            <arg>-Xlint:all,-classfile,-path</arg>
            <arg>-Werror</arg>
          </compilerArgs>
        </configuration>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-surefire-plugin</artifactId>
        <version>3.7.0</version>
        <configuration>
          <skipTests>${tests.deferred}</skipTests>
          <argLine>-Xmx1g @{argLine} ${tests.jit} -XX:+UseCompactObjectHeaders --enable-native-access=ALL-UNNAMED --add-opens=java.base/sun.nio.ch=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow -XX:ReservedCodeCacheSize=240m</argLine>
          <trimStackTrace>false</trimStackTrace>
          <systemPropertyVariables>
            <seeds.percent>${seeds.percent}</seeds.percent>
            <cases.step>${cases.step}</cases.step>
          </systemPropertyVariables>
        </configuration>
      </plugin>
      <plugin>
        <artifactId>maven-jar-plugin</artifactId>
        <executions>
          <execution>
            <id>test-jar</id>
            <goals><goal>test-jar</goal></goals>
            <configuration>
              <excludes><exclude>*.properties</exclude></excludes>
              <archive><compress>false</compress></archive>
              <!-- Also a build without tests must find the artifact. -->
              <skip>false</skip>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <!-- mvn spotless:apply, with Maven itself on JDK 25. The module lint checks the format. -->
        <groupId>com.diffplug.spotless</groupId>
        <artifactId>spotless-maven-plugin</artifactId>
        <version>3.12.0</version>
        <configuration>
          <java>
            <includes>
              <include>src/**/*.java</include>
              <include>examples/*.java</include>
              <include>bench/**/*.java</include>
              <include>testing/system-tests/*.java</include>
            </includes>
            <palantirJavaFormat><version>${palantir-java-format.version}</version></palantirJavaFormat>
            <removeUnusedImports/>
          </java>
        </configuration>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <!-- A build in this directory without -pl compiles all modules first, and then runs their tests together. -->
      <id>whole-build</id>
      <activation><file><exists>${user.dir}/testing/unit/pom.xml</exists></file></activation>
      <properties><tests.deferred>${session.request.selectedProjects.empty}</tests.deferred></properties>
    </profile>
    <profile>
      <!-- Adds linter, null checks and format, and the scenarios with other clients and the browser. -->
      <id>full</id>
      <properties>
        <tests.tier>full</tests.tier>
        <excludedGroups>nightly</excludedGroups>
        <seeds.percent>30</seeds.percent>
        <cases.step>1</cases.step>
      </properties>
      <modules><module>testing/lint</module></modules>
    </profile>
    <profile>
      <!-- Adds mutations, all seeds, all versions of librdkafka, packages and system tests. -->
      <id>nightly</id>
      <properties>
        <tests.tier>nightly</tests.tier>
        <excludedGroups></excludedGroups>
        <seeds.percent>300</seeds.percent>
        <cases.step>1</cases.step>
        <tests.jit></tests.jit>
      </properties>
      <modules><module>testing/lint</module></modules>
    </profile>
    <profile>
      <!-- For `.ci/run checks`. Only the modules that have tests with that tag compile their tests. -->
      <id>checks</id>
      <properties><maven.test.skip>true</maven.test.skip></properties>
      <modules><module>testing/lint</module></modules>
    </profile>
    <profile>
      <!-- For the other parts of `.ci/run`: -pl names the module that runs their tests, and -am only finds its jars. -->
      <id>part</id>
      <properties><tests.deferred>true</tests.deferred></properties>
    </profile>
    <profile>
      <!-- Tests that do not run are not compiled either. -->
      <id>without-tests</id>
      <activation><property><name>skipTests</name><value>true</value></property></activation>
      <properties><maven.test.skip>true</maven.test.skip></properties>
    </profile>
    <profile>
      <!-- Maven on another JDK starts javac 25 for each module. Such a run is short, so optimising does not pay, and a
           start-up cache halves its time. It has no machine code, which another processor might not run. -->
      <id>forked-compiler</id>
      <activation><jdk>!25</jdk></activation>
      <properties>
        <jdk25.java>java</jdk25.java>
        <javac.cache>${maven.multiModuleProjectDirectory}/target/javac.aot</javac.cache>
      </properties>
      <build>
        <plugins>
          <plugin>
            <groupId>org.codehaus.mojo</groupId>
            <artifactId>exec-maven-plugin</artifactId>
            <executions>
              <execution>
                <id>javac-cache</id>
                <inherited>false</inherited>
                <phase>generate-sources</phase>
                <goals><goal>exec</goal></goals>
                <configuration>
                  <executable>javac</executable>
                  <outputFile>${project.build.directory}/javac-cache.log</outputFile>
                  <commandlineArgs>
                    -J-XX:TieredStopAtLevel=1 -J-XX:+UseSerialGC -J-XX:+UnlockDiagnosticVMOptions -J-XX:-AOTAdapterCaching
                    "-J-XX:AOTCacheOutput=${javac.cache}"
                    --release 25 -Xlint:all -proc:none -cp %classpath -sourcepath dist/src/main/java
                    -d target/javac-training dist/src/main/java/io/millrace/dist/SourceBuild.java
                  </commandlineArgs>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <artifactId>maven-compiler-plugin</artifactId>
            <configuration>
              <compilerArgs combine.children="append">
                <arg>-J-XX:TieredStopAtLevel=1</arg>
                <arg>-J-XX:+UseSerialGC</arg>
                <arg>-J-Xms400m</arg>
                <arg>-J-XX:+IgnoreUnrecognizedVMOptions</arg>
                <arg>-J-XX:+UseTransparentHugePages</arg>
                <arg>-J-XX:AOTCache=${javac.cache}</arg>
                <arg>-J-Xlog:disable</arg>
              </compilerArgs>
            </configuration>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
