<?xml version="1.0" encoding="UTF-8"?>
<!-- Copyright 2026 the Mortise authors -->
<!-- SPDX-License-Identifier: Apache-2.0 -->
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
    <modelVersion>4.0.0</modelVersion>

    <parent>
        <groupId>io.mortise</groupId>
        <artifactId>mortise</artifactId>
        <version>0.10.0-SNAPSHOT</version>
        <relativePath>../pom.xml</relativePath>
    </parent>

    <artifactId>mortise-bom</artifactId>
    <packaging>pom</packaging>
    <name>Mortise BOM</name>
    <description>Versions of all Mortise artifacts, for builds outside this tree.</description>

    <!-- The test kits. They are listed in the BOM, and this module is built after them. -->
    <dependencies>
        <dependency>
            <groupId>io.mortise</groupId>
            <artifactId>mortise-spi</artifactId>
            <type>test-jar</type>
        </dependency>
        <dependency>
            <groupId>io.mortise</groupId>
            <artifactId>mortise-kernel-broker</artifactId>
            <type>test-jar</type>
        </dependency>
    </dependencies>

    <build>
        <plugins>
            <plugin>
                <!-- Generates the published pom from the modules of the build. -->
                <groupId>eu.maveniverse.maven.plugins</groupId>
                <artifactId>bom-builder3</artifactId>
                <version>${bom-builder.version}</version>
                <executions>
                    <execution>
                        <goals>
                            <goal>build-bom</goal>
                        </goals>
                        <configuration>
                            <attach>true</attach>
                            <outputFilename>bom.xml</outputFilename>
                            <bomName>${project.name}</bomName>
                            <bomDescription>${project.description}</bomDescription>
                            <reactorDependencies>REACTOR</reactorDependencies>
                            <directDependencies>CURRENT_PROJECT</directDependencies>
                            <dependencyInclusions>
                                <dependencyExclusion><groupId>io.mortise</groupId><artifactId>*</artifactId></dependencyExclusion>
                            </dependencyInclusions>
                            <dependencyExclusions>
                                <dependencyExclusion><groupId>io.mortise</groupId><artifactId>mortise-bench</artifactId></dependencyExclusion>
                                <dependencyExclusion><groupId>io.mortise</groupId><artifactId>mortise-connector-testing</artifactId></dependencyExclusion>
                                <dependencyExclusion><groupId>io.mortise</groupId><artifactId>mortise-plugin-archetype</artifactId></dependencyExclusion>
                                <dependencyExclusion><groupId>io.mortise</groupId><artifactId>mortise-simulation</artifactId></dependencyExclusion>
                                <dependencyExclusion><groupId>io.mortise</groupId><artifactId>mortise-test-runner</artifactId></dependencyExclusion>
                                <dependencyExclusion><groupId>io.mortise</groupId><artifactId>mortise-tests</artifactId></dependencyExclusion>
                            </dependencyExclusions>
                        </configuration>
                    </execution>
                </executions>
            </plugin>
        </plugins>
    </build>
</project>
