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

    <artifactId>mortise-plugin-parent</artifactId>
    <packaging>pom</packaging>
    <name>Mortise plugin parent</name>
    <description>Parent of every plugin, in this tree and outside: builds one closed bundle.</description>

    <properties>
        <mortise.plugin.license>Apache-2.0</mortise.plugin.license>
        <!-- The packages, with their subpackages, that the plugin loads from outside its bundle. "plugin verify" does not report them as missing. -->
        <mortise.plugin.externalPackages/>
        <!-- The artifacts that are never nested, because the broker provides them or only compilers read them. -->
        <mortise.plugin.provided>mortise-spi,checker-qual,jspecify</mortise.plugin.provided>
    </properties>

    <dependencies>
        <dependency>
            <groupId>io.mortise</groupId>
            <artifactId>mortise-spi</artifactId>
            <scope>provided</scope>
        </dependency>
        <dependency>
            <groupId>org.slf4j</groupId>
            <artifactId>slf4j-api</artifactId>
            <scope>provided</scope>
        </dependency>
        <dependency>
            <groupId>io.mortise</groupId>
            <artifactId>mortise-spi</artifactId>
            <type>test-jar</type>
            <scope>test</scope>
        </dependency>
        <dependency>
            <groupId>org.slf4j</groupId>
            <artifactId>slf4j-jdk14</artifactId>
            <scope>test</scope>
        </dependency>
    </dependencies>

    <build>
        <resources>
            <resource>
                <directory>src/main/resources</directory>
                <excludes>
                    <exclude>META-INF/mortise/plugin.json</exclude>
                </excludes>
            </resource>
            <resource>
                <!-- The descriptor says the version that the pom says. -->
                <directory>src/main/resources</directory>
                <filtering>true</filtering>
                <includes>
                    <include>META-INF/mortise/plugin.json</include>
                </includes>
            </resource>
        </resources>
        <plugins>
            <plugin>
                <groupId>org.apache.maven.plugins</groupId>
                <artifactId>maven-clean-plugin</artifactId>
                <executions>
                    <execution>
                        <!-- The bundle embeds all of target/lib, where an earlier build may have left another version of a library. -->
                        <id>stale-libraries</id>
                        <phase>initialize</phase>
                        <goals>
                            <goal>clean</goal>
                        </goals>
                        <configuration>
                            <excludeDefaultDirectories>true</excludeDefaultDirectories>
                            <filesets>
                                <fileset>
                                    <directory>${project.build.directory}/lib</directory>
                                </fileset>
                            </filesets>
                        </configuration>
                    </execution>
                </executions>
            </plugin>
            <plugin>
                <groupId>org.apache.maven.plugins</groupId>
                <artifactId>maven-dependency-plugin</artifactId>
                <executions>
                    <execution>
                        <!-- What the plugin needs at run time lies inside its bundle; what the broker offers does not. -->
                        <id>embed</id>
                        <phase>prepare-package</phase>
                        <goals>
                            <goal>copy-dependencies</goal>
                        </goals>
                        <configuration>
                            <includeScope>runtime</includeScope>
                            <excludeGroupIds>org.slf4j</excludeGroupIds>
                            <excludeArtifactIds>${mortise.plugin.provided}</excludeArtifactIds>
                            <outputDirectory>${project.build.directory}/lib</outputDirectory>
                        </configuration>
                    </execution>
                </executions>
            </plugin>
            <plugin>
                <groupId>biz.aQute.bnd</groupId>
                <artifactId>bnd-maven-plugin</artifactId>
                <executions>
                    <execution>
                        <id>jar</id>
                        <goals>
                            <goal>jar</goal>
                        </goals>
                        <configuration>
                            <bnd><![CDATA[
Bundle-SymbolicName: ${project.artifactId}
Bundle-License: ${mortise.plugin.license}
Bundle-Description: ${project.name}
Mortise-External-Packages: ${mortise.plugin.externalPackages}
# What the classes of the bundle are told of their version.
Implementation-Version: ${project.version}
-includeresource: ${if;${isdir;${.}/target/lib};lib/=target/lib/\\;lib:=true}
# In this source tree: the notices that BSD and MIT libraries require, because a bundle is also published alone.
-includeresource.licenses: ${if;${isdir;${.}/../../distribution/src/main/licenses};META-INF/licenses=../../distribution/src/main/licenses}
-fixupmessages: "Unused Import-Package*";is:=ignore
# Nested jars carry @Export package-infos that would leak out of this bundle.
-removeheaders: Export-Package, Private-Package
-noimportjava: true
-noextraheaders: true
# Nested jars are compressed already, and a first start unpacks them.
-compression: STORE
# A bundle that nests netty-common has its own Netty, and must not mix it with the broker's.
# Libraries refer to modules of Netty that they can do without, so only the core is mandatory.
ownNetty: ${filter;${lsr;${if;${isdir;${.}/target/lib};${.}/target/lib;${.}}};netty-common-.*}
brokersNetty: io.netty.(buffer|channel|util);version="[4.2,4.3)", io.netty.*;version="[4.2,4.3)";resolution:=optional
# Of SPI packages that are 0.x, a minor step may break: a plugin takes the minor version it was built with.
Import-Package: io.mortise.spi.(admin|tiered|trace);version="${range;[==,=+);${@}}", \
  io.mortise.spi.*, \
  ${if;${ownNetty};!io.netty.*;${brokersNetty}}, \
  !org.slf4j.impl, !org.slf4j.simple, \
  org.slf4j.*;version="[1.7,3)", \
  org.jspecify.*;resolution:=optional, \
  com.sun.net.httpserver.*;resolution:=optional, \
  javax.*;resolution:=optional, \
  jdk.net;resolution:=optional, \
  org.ietf.*;resolution:=optional, \
  org.w3c.dom.*;resolution:=optional, \
  org.xml.sax.*;resolution:=optional, \
  sun.*;resolution:=optional, \
  !*
]]></bnd>
                        </configuration>
                    </execution>
                </executions>
            </plugin>
            <plugin>
                <groupId>org.codehaus.mojo</groupId>
                <artifactId>license-maven-plugin</artifactId>
                <executions>
                    <execution>
                        <id>licences</id>
                        <configuration>
                            <!-- Lists what is inside the bundle: Mortise's own libraries too, but not those that the broker provides. -->
                            <excludedGroups>org\.slf4j</excludedGroups>
                        </configuration>
                    </execution>
                </executions>
            </plugin>
        </plugins>
    </build>

    <profiles>
        <profile>
            <!-- A protocol gets its channels from the broker, so it nests only the modules of Netty that the broker lacks. -->
            <id>protocol</id>
            <activation>
                <file>
                    <exists>${basedir}/src/main/resources/META-INF/services/io.mortise.spi.protocol.ProtocolProvider</exists>
                </file>
            </activation>
            <properties>
                <mortise.plugin.provided>mortise-spi,checker-qual,jspecify,netty-buffer,netty-codec-base,netty-codec-compression,netty-codec-http,netty-codec-http2,netty-common,netty-handler,netty-resolver,netty-transport,netty-transport-classes-epoll,netty-transport-native-epoll,netty-transport-native-unix-common</mortise.plugin.provided>
            </properties>
        </profile>
    </profiles>
</project>
