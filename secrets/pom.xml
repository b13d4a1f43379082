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

    <artifactId>mortise-secrets</artifactId>
    <name>Mortise secrets</name>
    <description>The syntax of references to secrets, and the masking of secrets inside other text.</description>
</project>
