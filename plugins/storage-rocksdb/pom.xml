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

    <artifactId>mortise-storage-rocksdb</artifactId>
    <name>Mortise storage: RocksDB</name>
    <description>A storage engine on RocksDB.</description>

    <properties>
        <mortise.architecture.libraries>org.rocksdb</mortise.architecture.libraries>
    </properties>

    <dependencies>
        <dependency>
            <groupId>org.rocksdb</groupId>
            <artifactId>rocksdbjni</artifactId>
        </dependency>
    </dependencies>

    <build>
        <plugins>
            <plugin>
                <!-- The jar holds 15 native libraries, 92 MB; the bundle takes Linux on x86_64 and aarch64. -->
                <groupId>org.apache.maven.plugins</groupId>
                <artifactId>maven-antrun-plugin</artifactId>
                <executions>
                    <execution>
                        <id>strip-natives</id>
                        <phase>prepare-package</phase>
                        <goals>
                            <goal>run</goal>
                        </goals>
                        <configuration>
                            <target>
                                <mkdir dir="${project.build.directory}/stripped"/>
                                <zip destfile="${project.build.directory}/stripped/rocksdbjni-${rocksdb.version}.jar"
                                     modificationtime="${project.build.outputTimestamp}">
                                    <zipfileset src="${project.build.directory}/lib/rocksdbjni-${rocksdb.version}.jar">
                                        <exclude name="*.so"/>
                                        <exclude name="*.jnilib"/>
                                        <exclude name="*.dll"/>
                                    </zipfileset>
                                    <zipfileset src="${project.build.directory}/lib/rocksdbjni-${rocksdb.version}.jar">
                                        <include name="librocksdbjni-linux64.so"/>
                                        <include name="librocksdbjni-linux-aarch64.so"/>
                                    </zipfileset>
                                </zip>
                                <move file="${project.build.directory}/stripped/rocksdbjni-${rocksdb.version}.jar"
                                      todir="${project.build.directory}/lib" overwrite="true" force="true"/>
                            </target>
                        </configuration>
                    </execution>
                </executions>
            </plugin>
        </plugins>
    </build>
</project>
