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

    <artifactId>mortise-plugin-archetype</artifactId>
    <packaging>maven-archetype</packaging>
    <name>Mortise plugin archetype</name>
    <description>Generates a plugin project: storage, object-store, protocol, connector or auth.</description>

    <properties>
        <!-- Escapes placeholders that the archetype must resolve, not this build. -->
        <dollar>$</dollar>
    </properties>

    <build>
        <resources>
            <resource>
                <directory>src/main/resources</directory>
                <excludes>
                    <exclude>META-INF/maven/archetype-metadata.xml</exclude>
                </excludes>
            </resource>
            <resource>
                <!-- A generated plugin is built against the archetype's Mortise version. -->
                <directory>src/main/resources</directory>
                <filtering>true</filtering>
                <includes>
                    <include>META-INF/maven/archetype-metadata.xml</include>
                </includes>
            </resource>
        </resources>
        <extensions>
            <extension>
                <groupId>org.apache.maven.archetype</groupId>
                <artifactId>archetype-packaging</artifactId>
                <version>${maven-archetype.version}</version>
            </extension>
        </extensions>
        <plugins>
            <plugin>
                <!-- Copies the test kit's reference engine as the storage template, and storage-directory as that of an object store. -->
                <groupId>org.apache.maven.plugins</groupId>
                <artifactId>maven-antrun-plugin</artifactId>
                <executions>
                    <execution>
                        <id>reference-engine</id>
                        <phase>process-resources</phase>
                        <goals>
                            <goal>run</goal>
                        </goals>
                        <configuration>
                            <target>
                                <filterchain id="template">
                                    <linecontains negate="true">
                                        <contains value="// Copyright"/>
                                    </linecontains>
                                    <linecontains negate="true">
                                        <contains value="// SPDX-License"/>
                                    </linecontains>
                                    <tokenfilter>
                                        <replacestring from="io.mortise.storage.directory" to="${dollar}{package}"/>
                                        <replacestring from="&quot;directory&quot;" to="&quot;${dollar}{artifactId}&quot;"/>
                                        <replacestring from="io.mortise.spi.testing.reference" to="${dollar}{package}"/>
                                        <replacestring from="&quot;reference&quot;" to="&quot;${dollar}{artifactId}&quot;"/>
                                    </tokenfilter>
                                </filterchain>
                                <property name="from" location="../spi/src/test/java/io/mortise/spi/testing/reference"/>
                                <property name="to" location="${project.build.outputDirectory}/archetype-resources/kinds/storage/src"/>
                                <copy todir="${to}/main/java" overwrite="true">
                                    <fileset dir="${from}" excludes="*Test.java"/>
                                    <filterchain refid="template"/>
                                </copy>
                                <copy todir="${to}/test/java" overwrite="true">
                                    <fileset dir="${from}" includes="*Test.java"/>
                                    <filterchain refid="template"/>
                                </copy>
                                <copy todir="${to}/../../object-store/src/main/java" overwrite="true">
                                    <fileset dir="../plugins/storage-directory/src/main/java/io/mortise/storage/directory"/>
                                    <filterchain refid="template"/>
                                </copy>
                                <copy todir="${to}/../../object-store/src/test/java" overwrite="true">
                                    <fileset dir="../plugins/storage-directory/src/test/java/io/mortise/storage/directory"/>
                                    <filterchain refid="template"/>
                                </copy>
                            </target>
                        </configuration>
                    </execution>
                </executions>
            </plugin>
            <plugin>
                <groupId>org.apache.maven.plugins</groupId>
                <artifactId>maven-resources-plugin</artifactId>
                <configuration>
                    <delimiters>
                        <delimiter>@</delimiter>
                    </delimiters>
                    <useDefaultDelimiters>false</useDefaultDelimiters>
                    <addDefaultExcludes>false</addDefaultExcludes>
                </configuration>
            </plugin>
        </plugins>
    </build>
</project>
