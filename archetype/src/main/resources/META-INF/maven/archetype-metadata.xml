<?xml version="1.0" encoding="UTF-8"?>
<!-- Copyright 2026 the Mortise authors -->
<!-- SPDX-License-Identifier: Apache-2.0 -->
<archetype-descriptor
        xmlns="https://maven.apache.org/plugins/maven-archetype-plugin/archetype-descriptor/1.2.0"
        xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
        xsi:schemaLocation="https://maven.apache.org/plugins/maven-archetype-plugin/archetype-descriptor/1.2.0 https://maven.apache.org/xsd/archetype-descriptor-1.2.0.xsd"
        name="mortise-plugin">
    <requiredProperties>
        <requiredProperty key="kind">
            <validationRegex>storage|object-store|protocol|connector|auth</validationRegex>
        </requiredProperty>
        <requiredProperty key="mortiseVersion">
            <defaultValue>@project.version@</defaultValue>
        </requiredProperty>
        <requiredProperty key="version">
            <defaultValue>1.0.0</defaultValue>
        </requiredProperty>
    </requiredProperties>
    <fileSets>
        <!-- archetype-post-generate.groovy keeps the selected kind and deletes the others. -->
        <fileSet filtered="true" packaged="true">
            <directory>kinds/storage/src/main/java</directory>
        </fileSet>
        <fileSet filtered="true" packaged="true">
            <directory>kinds/storage/src/test/java</directory>
        </fileSet>
        <fileSet filtered="true">
            <directory>kinds/storage/src/main/resources</directory>
        </fileSet>
        <fileSet filtered="true">
            <directory>kinds/storage</directory>
            <includes>
                <include>README.md</include>
            </includes>
        </fileSet>
        <fileSet filtered="true" packaged="true">
            <directory>kinds/object-store/src/main/java</directory>
        </fileSet>
        <fileSet filtered="true" packaged="true">
            <directory>kinds/object-store/src/test/java</directory>
        </fileSet>
        <fileSet filtered="true">
            <directory>kinds/object-store/src/main/resources</directory>
        </fileSet>
        <fileSet filtered="true">
            <directory>kinds/object-store</directory>
            <includes>
                <include>README.md</include>
            </includes>
        </fileSet>
        <fileSet filtered="true" packaged="true">
            <directory>kinds/protocol/src/main/java</directory>
        </fileSet>
        <fileSet filtered="true" packaged="true">
            <directory>kinds/protocol/src/test/java</directory>
        </fileSet>
        <fileSet filtered="true">
            <directory>kinds/protocol/src/main/resources</directory>
        </fileSet>
        <fileSet filtered="true">
            <directory>kinds/protocol</directory>
            <includes>
                <include>README.md</include>
            </includes>
        </fileSet>
        <fileSet filtered="true" packaged="true">
            <directory>kinds/connector/src/main/java</directory>
        </fileSet>
        <fileSet filtered="true" packaged="true">
            <directory>kinds/connector/src/test/java</directory>
        </fileSet>
        <fileSet filtered="true">
            <directory>kinds/connector/src/main/resources</directory>
        </fileSet>
        <fileSet filtered="true">
            <directory>kinds/connector</directory>
            <includes>
                <include>README.md</include>
            </includes>
        </fileSet>
        <fileSet filtered="true" packaged="true">
            <directory>kinds/auth/src/main/java</directory>
        </fileSet>
        <fileSet filtered="true" packaged="true">
            <directory>kinds/auth/src/test/java</directory>
        </fileSet>
        <fileSet filtered="true">
            <directory>kinds/auth/src/main/resources</directory>
        </fileSet>
        <fileSet filtered="true">
            <directory>kinds/auth</directory>
            <includes>
                <include>README.md</include>
            </includes>
        </fileSet>
    </fileSets>
</archetype-descriptor>
