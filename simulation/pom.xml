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

    <artifactId>mortise-simulation</artifactId>
    <name>Mortise simulation</name>
    <description>One broker or a cluster of three on one thread, from a seed.</description>

    <properties>
        <!-- Without the optimizing compiler, the simulations take much longer. -->
        <mortise.test.compilerLevel>4</mortise.test.compilerLevel>
    </properties>

    <dependencies>
        <dependency>
            <groupId>io.mortise</groupId>
            <artifactId>mortise-kernel</artifactId>
            <scope>test</scope>
        </dependency>
        <dependency>
            <groupId>io.mortise</groupId>
            <artifactId>mortise-spi</artifactId>
            <type>test-jar</type>
            <scope>test</scope>
        </dependency>
        <dependency>
            <groupId>io.mortise</groupId>
            <artifactId>mortise-storage-segment</artifactId>
            <scope>test</scope>
        </dependency>
        <dependency>
            <groupId>io.mortise</groupId>
            <artifactId>mortise-storage-tiered</artifactId>
            <scope>test</scope>
        </dependency>
        <dependency>
            <groupId>io.mortise</groupId>
            <artifactId>mortise-storage-memory</artifactId>
            <scope>test</scope>
        </dependency>
        <dependency>
            <groupId>io.mortise</groupId>
            <artifactId>mortise-kernel-cluster</artifactId>
            <type>test-jar</type>
            <scope>test</scope>
        </dependency>
        <dependency>
            <groupId>org.slf4j</groupId>
            <artifactId>slf4j-jdk14</artifactId>
            <scope>test</scope>
        </dependency>
        <dependency>
            <groupId>io.mortise</groupId>
            <artifactId>mortise-kernel-log</artifactId>
            <type>test-jar</type>
            <scope>test</scope>
        </dependency>
    </dependencies>
</project>
