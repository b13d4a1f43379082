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
        <relativePath>../../pom.xml</relativePath>
    </parent>

    <artifactId>mortise-packages</artifactId>
    <name>Mortise packages</name>
    <description>Settings of jdeb and Jib. No module of the build: the scripts beside it stage the files and call one goal.</description>

    <build>
        <directory>${package.work}/maven</directory>
        <outputDirectory>${package.work}/maven/classes</outputDirectory>
        <plugins>
            <plugin>
                <groupId>org.vafer</groupId>
                <artifactId>jdeb</artifactId>
                <version>${jdeb.version}</version>
                <configuration>
                    <deb>${package.work}/deb/mortise.deb</deb>
                    <controlDir>${project.basedir}/deb/control</controlDir>
                    <compression>${deb.compression}</compression>
                    <attach>false</attach>
                    <dataSet>
                        <data>
                            <type>archive</type>
                            <src>${package.work}/deb/data.tar</src>
                        </data>
                        <data>
                            <type>directory</type>
                            <src>${package.work}/deb/etc</src>
                            <conffile>true</conffile>
                            <mapper>
                                <type>perm</type>
                                <prefix>/etc/mortise</prefix>
                            </mapper>
                        </data>
                    </dataSet>
                </configuration>
            </plugin>
            <plugin>
                <groupId>com.google.cloud.tools</groupId>
                <artifactId>jib-maven-plugin</artifactId>
                <version>${jib.version}</version>
                <configuration>
                    <from>
                        <image>tar://${package.work}/image/base.tar</image>
                        <platforms>
                            <platform>
                                <os>linux</os>
                                <architecture>${image.architecture}</architecture>
                            </platform>
                        </platforms>
                    </from>
                    <to>
                        <image>${image.name}</image>
                    </to>
                    <outputPaths>
                        <tar>${package.work}/image/jib.tar</tar>
                    </outputPaths>
                    <extraDirectories>
                        <paths>
                            <path>${package.work}/image/runtime</path>
                            <path>${package.work}/image/broker</path>
                            <path>${image.added}</path>
                        </paths>
                        <permissions>
                            <permission>
                                <file>/opt/mortise/{bin/*,runtime/bin/*,runtime/lib/jspawnhelper}</file>
                                <mode>755</mode>
                            </permission>
                        </permissions>
                    </extraDirectories>
                    <container>
                        <entrypoint>/usr/bin/mortise</entrypoint>
                        <args>start</args>
                        <user>10001:10001</user>
                        <workingDirectory>/var/lib/mortise</workingDirectory>
                        <volumes>
                            <volume>/var/lib/mortise</volume>
                        </volumes>
                        <environment>
                            <MORTISE_CONF>/etc/mortise</MORTISE_CONF>
                            <MORTISE_DATA>/var/lib/mortise</MORTISE_DATA>
                            <!-- Its conf/ is /etc/mortise. -->
                            <MORTISE_HOME>/usr/share/mortise</MORTISE_HOME>
                            <MORTISE_ADMIN_USER>admin</MORTISE_ADMIN_USER>
                        </environment>
                        <labels>
                            <org.opencontainers.image.title>Mortise</org.opencontainers.image.title>
                            <org.opencontainers.image.version>${project.version}</org.opencontainers.image.version>
                            <org.opencontainers.image.licenses>Apache-2.0</org.opencontainers.image.licenses>
                        </labels>
                        <creationTime>${project.build.outputTimestamp}</creationTime>
                        <!-- As at the training of the AOT cache. -->
                        <filesModificationTime>${project.build.outputTimestamp}</filesModificationTime>
                    </container>
                </configuration>
            </plugin>
        </plugins>
    </build>

    <profiles>
        <profile>
            <id>operator</id>
            <build>
                <plugins>
                    <plugin>
                        <groupId>com.google.cloud.tools</groupId>
                        <artifactId>jib-maven-plugin</artifactId>
                        <configuration>
                            <from>
                                <image>tar://${package.work}/operator/base.tar</image>
                            </from>
                            <extraDirectories>
                                <paths combine.self="override">
                                    <path>${package.work}/operator/runtime</path>
                                    <path>${package.work}/operator/program</path>
                                </paths>
                            </extraDirectories>
                            <container combine.self="override">
                                <entrypoint>/opt/mortise/bin/mortise-operator</entrypoint>
                                <user>10001:10001</user>
                                <workingDirectory>/</workingDirectory>
                                <labels>
                                    <org.opencontainers.image.title>Mortise operator</org.opencontainers.image.title>
                                    <org.opencontainers.image.version>${project.version}</org.opencontainers.image.version>
                                    <org.opencontainers.image.licenses>Apache-2.0</org.opencontainers.image.licenses>
                                </labels>
                                <creationTime>${project.build.outputTimestamp}</creationTime>
                                <filesModificationTime>${project.build.outputTimestamp}</filesModificationTime>
                            </container>
                        </configuration>
                    </plugin>
                </plugins>
            </build>
        </profile>
    </profiles>
</project>
