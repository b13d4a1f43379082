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

    <artifactId>mortise-spi</artifactId>
    <name>Mortise SPI</name>
    <description>Contracts and values that the kernel and every plugin share.</description>

    <properties>
        <!-- What the SPI is compared with; renewed by .ci/baseline. -->
        <spi.baseline>0.10.0-e</spi.baseline>
        <spi.unstable>io.mortise.spi.(admin|tiered|trace)</spi.unstable>
    </properties>

    <dependencies>
        <dependency>
            <groupId>io.netty</groupId>
            <artifactId>netty-buffer</artifactId>
        </dependency>
        <dependency>
            <groupId>io.netty</groupId>
            <artifactId>netty-transport</artifactId>
        </dependency>
        <dependency>
            <!-- The kit for storage engines is itself tried on engines that are broken. -->
            <groupId>org.junit.platform</groupId>
            <artifactId>junit-platform-launcher</artifactId>
            <scope>test</scope>
        </dependency>
    </dependencies>

    <build>
        <plugins>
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
# Each package exports itself: @Export and @Version stand in its package-info.
Bundle-SymbolicName: io.mortise.spi
-noimportjava: true
-noextraheaders: true
]]></bnd>
                        </configuration>
                    </execution>
                </executions>
            </plugin>
            <plugin>
                <groupId>org.apache.maven.plugins</groupId>
                <artifactId>maven-jar-plugin</artifactId>
                <executions>
                    <execution>
                        <id>test-jar</id>
                        <goals>
                            <goal>test-jar</goal>
                        </goals>
                    </execution>
                </executions>
            </plugin>
        </plugins>
    </build>

    <profiles>
        <profile>
            <!-- Compares with the SPI that is kept in baseline/ (reports in target/). The file is in this tree only, so
                 who depends on the SPI never sees the repository. -->
            <id>baseline</id>
            <activation>
                <file>
                    <exists>${basedir}/baseline/io</exists>
                </file>
            </activation>
            <repositories>
                <repository>
                    <id>mortise-spi-baseline</id>
                    <url>file://${project.basedir}/baseline</url>
                    <snapshots>
                        <enabled>false</enabled>
                    </snapshots>
                </repository>
            </repositories>
            <build>
                <plugins>
                    <plugin>
                        <groupId>biz.aQute.bnd</groupId>
                        <artifactId>bnd-baseline-maven-plugin</artifactId>
                        <version>${bnd.version}</version>
                        <executions>
                            <execution>
                                <!-- Packages from 1.0 on: a change without its version step breaks the build. -->
                                <id>stable</id>
                                <phase>verify</phase>
                                <goals>
                                    <goal>baseline</goal>
                                </goals>
                                <configuration>
                                    <base>
                                        <version>${spi.baseline}</version>
                                    </base>
                                    <diffpackages>!${spi.unstable},*</diffpackages>
                                    <reportFile>${project.build.directory}/baseline/stable.txt</reportFile>
                                </configuration>
                            </execution>
                            <execution>
                                <!-- Packages that are 0.x: reported only. CompatibilityTest fails if they change incompatibly. -->
                                <id>unstable</id>
                                <phase>verify</phase>
                                <goals>
                                    <goal>baseline</goal>
                                </goals>
                                <configuration>
                                    <base>
                                        <version>${spi.baseline}</version>
                                    </base>
                                    <diffpackages>${spi.unstable}</diffpackages>
                                    <reportFile>${project.build.directory}/baseline/unstable.txt</reportFile>
                                    <continueOnError>true</continueOnError>
                                </configuration>
                            </execution>
                        </executions>
                    </plugin>
                </plugins>
            </build>
        </profile>
    </profiles>
</project>
