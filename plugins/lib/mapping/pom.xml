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

    <artifactId>mortise-mapping</artifactId>
    <name>Mortise record mapping</name>
    <description>Exact JSON parsing and record rejection for connectors. Each bundle holds its own copy.</description>

    <properties>
        <mortise.architecture.libraries>com.fasterxml.jackson org.bson</mortise.architecture.libraries>
    </properties>

    <dependencies>
        <dependency>
            <groupId>com.fasterxml.jackson.core</groupId>
            <artifactId>jackson-databind</artifactId>
            <!-- A plugin that uses the JSON classes embeds Jackson itself. -->
            <scope>provided</scope>
        </dependency>
        <dependency>
            <groupId>org.mongodb</groupId>
            <artifactId>bson</artifactId>
            <version>${mongodb.version}</version>
            <scope>provided</scope>
        </dependency>
        <dependency>
            <groupId>io.mortise</groupId>
            <artifactId>mortise-spi</artifactId>
            <scope>provided</scope>
        </dependency>
    </dependencies>
</project>
