<?xml version="1.0" encoding="UTF-8"?>
<!-- Copyright 2026 the Mortise authors -->
<!-- SPDX-License-Identifier: Apache-2.0 -->
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
    <modelVersion>4.0.0</modelVersion>

    <parent>
        <groupId>io.mortise</groupId>
        <artifactId>mortise-plugin-parent</artifactId>
        <version>0.10.0-SNAPSHOT</version>
        <relativePath>../pom.xml</relativePath>
    </parent>

    <artifactId>mortise-storage-hdfs</artifactId>
    <name>Mortise storage: HDFS</name>
    <description>An object store in a directory of HDFS.</description>

    <properties>
        <mortise.architecture.libraries>org.apache.hadoop</mortise.architecture.libraries>
    </properties>

    <dependencies>
        <dependency>
            <groupId>org.apache.hadoop</groupId>
            <artifactId>hadoop-client-api</artifactId>
        </dependency>
        <dependency>
            <groupId>org.apache.hadoop</groupId>
            <artifactId>hadoop-client-runtime</artifactId>
            <scope>runtime</scope>
        </dependency>
        <dependency>
            <groupId>io.mortise</groupId>
            <artifactId>mortise-kernel</artifactId>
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
    </dependencies>

    <build>
        <plugins>
            <plugin>
                <!-- Hadoop ships the doclets of its own build. They need JDK modules that the packaged run time lacks. -->
                <groupId>org.apache.maven.plugins</groupId>
                <artifactId>maven-antrun-plugin</artifactId>
                <executions>
                    <execution>
                        <id>strip-doclets</id>
                        <phase>prepare-package</phase>
                        <goals>
                            <goal>run</goal>
                        </goals>
                        <configuration>
                            <target>
                                <mkdir dir="${project.build.directory}/stripped"/>
                                <zip destfile="${project.build.directory}/stripped/hadoop-client-api-${hadoop.version}.jar"
                                     modificationtime="${project.build.outputTimestamp}">
                                    <zipfileset src="${project.build.directory}/lib/hadoop-client-api-${hadoop.version}.jar"
                                                excludes="org/apache/hadoop/classification/tools/**"/>
                                </zip>
                                <move file="${project.build.directory}/stripped/hadoop-client-api-${hadoop.version}.jar"
                                      todir="${project.build.directory}/lib" overwrite="true" force="true"/>
                            </target>
                        </configuration>
                    </execution>
                </executions>
            </plugin>
        </plugins>
    </build>

    <profiles>
        <profile>
            <!-- A build without tests does not download Hadoop's servers. -->
            <id>tests</id>
            <activation>
                <property>
                    <name>!maven.test.skip</name>
                </property>
            </activation>
            <dependencies>
                <dependency>
                    <groupId>org.apache.hadoop</groupId>
                    <artifactId>hadoop-client-minicluster</artifactId>
                    <scope>test</scope>
                </dependency>
            </dependencies>
        </profile>
    </profiles>
</project>
