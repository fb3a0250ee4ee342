<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
    <modelVersion>4.0.0</modelVersion>

    <parent>
        <groupId>org.scoutfs</groupId>
        <artifactId>scoutfs-parent</artifactId>
        <version>0.1.0-SNAPSHOT</version>
    </parent>

    <artifactId>scoutfs-app</artifactId>
    <name>ScoutFS command</name>
    <description>The scoutfs command</description>

    <properties>
        <!-- The client for S3 stores, with all that only it needs. -->
        <s3.groups>software.amazon.awssdk,org.reactivestreams</s3.groups>
    </properties>

    <dependencies>
        <dependency>
            <groupId>org.scoutfs</groupId>
            <artifactId>scoutfs-archive</artifactId>
        </dependency>
        <dependency>
            <groupId>org.scoutfs</groupId>
            <artifactId>scoutfs-common</artifactId>
        </dependency>
        <dependency>
            <groupId>org.scoutfs</groupId>
            <artifactId>scoutfs-tape</artifactId>
        </dependency>
        <dependency>
            <groupId>com.tngtech.archunit</groupId>
            <artifactId>archunit</artifactId>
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
                                <arg>-Aproject=scoutfs</arg>
                            </compilerArgs>
                        </configuration>
                    </execution>
                </executions>
            </plugin>
            <plugin>
                <groupId>org.apache.maven.plugins</groupId>
                <artifactId>maven-dependency-plugin</artifactId>
                <executions>
                    <execution>
                        <!-- Before the jar is made, so that the launcher may take the jar as the sign of a whole build.
                             Names without version: an upgrade replaces the old file instead of joining it. -->
                        <id>lib</id>
                        <phase>prepare-package</phase>
                        <goals>
                            <goal>copy-dependencies</goal>
                        </goals>
                        <configuration>
                            <includeScope>runtime</includeScope>
                            <excludeGroupIds>${s3.groups}</excludeGroupIds>
                            <outputDirectory>${project.build.directory}/lib</outputDirectory>
                            <stripVersion>true</stripVersion>
                            <overWriteReleases>true</overWriteReleases>
                            <overWriteSnapshots>true</overWriteSnapshots>
                        </configuration>
                    </execution>
                    <execution>
                        <!-- Apart, since each jar on the class path costs every command time. The launcher adds these for the archive agent. -->
                        <id>lib-s3</id>
                        <phase>prepare-package</phase>
                        <goals>
                            <goal>copy-dependencies</goal>
                        </goals>
                        <configuration>
                            <includeScope>runtime</includeScope>
                            <includeGroupIds>${s3.groups}</includeGroupIds>
                            <outputDirectory>${project.build.directory}/lib/s3</outputDirectory>
                            <stripVersion>true</stripVersion>
                            <overWriteReleases>true</overWriteReleases>
                        </configuration>
                    </execution>
                </executions>
            </plugin>
            <plugin>
                <groupId>org.apache.maven.plugins</groupId>
                <artifactId>maven-jar-plugin</artifactId>
                <executions>
                    <execution>
                        <id>default-jar</id>
                        <configuration>
                            <archive>
                                <manifest>
                                    <mainClass>org.scoutfs.app.Main</mainClass>
                                </manifest>
                            </archive>
                        </configuration>
                    </execution>
                </executions>
            </plugin>
        </plugins>
    </build>

    <profiles>
        <profile>
            <!-- What only tests need; left out with -Dmaven.test.skip, which does not build the test helpers of core. -->
            <id>core-test-helpers</id>
            <activation>
                <property>
                    <name>!maven.test.skip</name>
                </property>
            </activation>
            <build>
                <plugins>
                    <plugin>
                        <groupId>org.apache.maven.plugins</groupId>
                        <artifactId>maven-dependency-plugin</artifactId>
                        <executions>
                            <execution>
                                <!-- An S3 server. It has other versions of our libraries in it, so it runs in a process of its own. -->
                                <id>s3proxy</id>
                                <phase>process-test-resources</phase>
                                <goals>
                                    <goal>copy</goal>
                                </goals>
                                <configuration>
                                    <artifactItems>
                                        <artifactItem>
                                            <groupId>org.gaul</groupId>
                                            <artifactId>s3proxy</artifactId>
                                            <version>${s3proxy.version}</version>
                                            <classifier>jar-with-dependencies</classifier>
                                        </artifactItem>
                                    </artifactItems>
                                    <outputDirectory>${project.build.directory}/s3proxy</outputDirectory>
                                    <stripVersion>true</stripVersion>
                                </configuration>
                            </execution>
                        </executions>
                    </plugin>
                    <plugin>
                        <groupId>org.apache.maven.plugins</groupId>
                        <artifactId>maven-surefire-plugin</artifactId>
                        <configuration>
                            <systemPropertyVariables>
                                <scoutfs.s3proxy>${project.build.directory}/s3proxy/s3proxy-jar-with-dependencies.jar</scoutfs.s3proxy>
                            </systemPropertyVariables>
                        </configuration>
                    </plugin>
                    <plugin>
                        <groupId>org.apache.maven.plugins</groupId>
                        <artifactId>maven-failsafe-plugin</artifactId>
                        <configuration>
                            <systemPropertyVariables>
                                <scoutfs.s3proxy>${project.build.directory}/s3proxy/s3proxy-jar-with-dependencies.jar</scoutfs.s3proxy>
                            </systemPropertyVariables>
                        </configuration>
                    </plugin>
                </plugins>
            </build>
            <dependencies>
                <dependency>
                    <groupId>org.scoutfs</groupId>
                    <artifactId>scoutfs-core</artifactId>
                    <type>test-jar</type>
                    <scope>test</scope>
                </dependency>
                <dependency>
                    <groupId>org.scoutfs</groupId>
                    <artifactId>scoutfs-tape</artifactId>
                    <type>test-jar</type>
                    <scope>test</scope>
                </dependency>
                <dependency>
                    <groupId>org.scoutfs</groupId>
                    <artifactId>scoutfs-archive</artifactId>
                    <type>test-jar</type>
                    <scope>test</scope>
                </dependency>
                <dependency>
                    <groupId>org.scoutfs</groupId>
                    <artifactId>scoutfs-nio</artifactId>
                    <scope>test</scope>
                </dependency>
            </dependencies>
        </profile>
    </profiles>
</project>
