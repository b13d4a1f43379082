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
        <relativePath>../../../pom.xml</relativePath>
    </parent>

    <artifactId>mortise-protocol-testing</artifactId>
    <name>Mortise protocol testing</name>
    <description>The test kits for protocol plugins and for bundles, with an embedded broker. In no bundle.</description>

    <dependencies>
        <dependency>
            <groupId>io.mortise</groupId>
            <artifactId>mortise-spi</artifactId>
            <type>test-jar</type>
        </dependency>
        <dependency>
            <groupId>io.mortise</groupId>
            <artifactId>mortise-kernel</artifactId>
        </dependency>
        <dependency>
            <groupId>io.mortise</groupId>
            <artifactId>mortise-storage-segment</artifactId>
        </dependency>
        <dependency>
            <groupId>io.mortise</groupId>
            <artifactId>mortise-auth-builtin</artifactId>
        </dependency>
        <dependency>
            <groupId>io.netty</groupId>
            <artifactId>netty-buffer</artifactId>
        </dependency>
        <dependency>
            <groupId>org.slf4j</groupId>
            <artifactId>slf4j-api</artifactId>
        </dependency>
        <dependency>
            <groupId>com.fasterxml.jackson.core</groupId>
            <artifactId>jackson-databind</artifactId>
        </dependency>
        <dependency>
            <groupId>org.junit.jupiter</groupId>
            <artifactId>junit-jupiter</artifactId>
            <scope>compile</scope>
        </dependency>
        <dependency>
            <groupId>org.assertj</groupId>
            <artifactId>assertj-core</artifactId>
            <scope>compile</scope>
        </dependency>
    </dependencies>

    <profiles>
        <profile>
            <!-- These classes serve tests only, and need the SPI's test kit. -->
            <id>without-tests</id>
            <activation>
                <property>
                    <name>maven.test.skip</name>
                </property>
            </activation>
            <properties>
                <maven.main.skip>true</maven.main.skip>
            </properties>
        </profile>
    </profiles>
</project>
