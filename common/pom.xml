<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
    <modelVersion>4.0.0</modelVersion>

    <parent>
        <groupId>org.scoutfs</groupId>
        <artifactId>scoutfs-parent</artifactId>
        <version>0.1.0-SNAPSHOT</version>
    </parent>

    <!-- The jar keeps this name: after an upgrade, a mount whose daemon crashes starts the next one with the class path that it had before. -->
    <artifactId>scoutfs-common</artifactId>
    <name>ScoutFS command line support</name>
    <description>What commands are built from: values, errors, output, logs, and access to the mounts of this host</description>

    <dependencies>
        <dependency>
            <groupId>org.scoutfs</groupId>
            <artifactId>scoutfs-core</artifactId>
        </dependency>
        <dependency>
            <groupId>org.scoutfs</groupId>
            <artifactId>scoutfs-fuse</artifactId>
        </dependency>
        <dependency>
            <groupId>info.picocli</groupId>
            <artifactId>picocli</artifactId>
        </dependency>
        <dependency>
            <groupId>commons-io</groupId>
            <artifactId>commons-io</artifactId>
        </dependency>
        <dependency>
            <groupId>tools.jackson.core</groupId>
            <artifactId>jackson-core</artifactId>
        </dependency>
        <dependency>
            <groupId>org.slf4j</groupId>
            <artifactId>slf4j-jdk-platform-logging</artifactId>
            <scope>runtime</scope>
        </dependency>
        <dependency>
            <groupId>ch.qos.logback</groupId>
            <artifactId>logback-classic</artifactId>
        </dependency>
    </dependencies>

    <build>
        <plugins>
            <plugin>
                <groupId>org.apache.maven.plugins</groupId>
                <artifactId>maven-compiler-plugin</artifactId>
                <configuration>
                    <proc>full</proc>
                    <annotationProcessorPaths combine.children="append">
                        <path>
                            <!-- Checks the command model while compiling. -->
                            <groupId>info.picocli</groupId>
                            <artifactId>picocli-codegen</artifactId>
                            <version>${picocli.version}</version>
                        </path>
                    </annotationProcessorPaths>
                </configuration>
                <executions>
                    <execution>
                        <id>default-compile</id>
                        <configuration>
                            <compilerArgs combine.children="append">
                                <!-- The folder of the generated files in META-INF. -->
                                <arg>-Aproject=scoutfs-common</arg>
                            </compilerArgs>
                        </configuration>
                    </execution>
                </executions>
            </plugin>
            <plugin>
                <groupId>org.codehaus.mojo</groupId>
                <artifactId>exec-maven-plugin</artifactId>
                <executions>
                    <execution>
                        <!-- What BuildVersion reads. Empty outside of a git clone. Written only when it changes, or the modules above are compiled again. -->
                        <id>commit</id>
                        <phase>process-resources</phase>
                        <goals>
                            <goal>exec</goal>
                        </goals>
                        <configuration>
                            <executable>sh</executable>
                            <arguments>
                                <argument>-c</argument>
                                <argument>mkdir -p "$(dirname "$0")"; now=$(git log -1 --format='%h of %cs' 2> /dev/null); [ -e "$0" ] &amp;&amp; [ "$(cat "$0")" = "$now" ] || printf %s "$now" > "$0"</argument>
                                <argument>${project.build.outputDirectory}/org/scoutfs/common/command/commit</argument>
                            </arguments>
                        </configuration>
                    </execution>
                </executions>
            </plugin>
        </plugins>
    </build>

    <profiles>
        <profile>
            <!-- The test helpers of core; left out with -Dmaven.test.skip, which does not build them. -->
            <id>core-test-helpers</id>
            <activation>
                <property>
                    <name>!maven.test.skip</name>
                </property>
            </activation>
            <dependencies>
                <dependency>
                    <groupId>org.scoutfs</groupId>
                    <artifactId>scoutfs-core</artifactId>
                    <type>test-jar</type>
                    <scope>test</scope>
                </dependency>
            </dependencies>
        </profile>
    </profiles>
</project>
