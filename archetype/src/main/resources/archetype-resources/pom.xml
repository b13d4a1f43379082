<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
    <modelVersion>4.0.0</modelVersion>

    <parent>
        <groupId>io.mortise</groupId>
        <artifactId>mortise-plugin-parent</artifactId>
        <version>${mortiseVersion}</version>
        <relativePath/>
    </parent>

    <groupId>${groupId}</groupId>
    <artifactId>${artifactId}</artifactId>
    <version>${version}</version>
    <name>${artifactId}</name>

    <properties>
        <!-- An SPDX licence identifier. The "mortise plugin list" command shows it. -->
        <mortise.plugin.license>Apache-2.0</mortise.plugin.license>
    </properties>
#set( $dollar = '$' )

    <dependencies>
#if( $kind == "protocol" )
        <dependency>
            <groupId>io.mortise</groupId>
            <artifactId>mortise-connections</artifactId>
        </dependency>
        <!-- The broker provides Netty. A protocol must not embed its own copy. -->
        <dependency>
            <groupId>io.netty</groupId>
            <artifactId>netty-common</artifactId>
            <scope>provided</scope>
        </dependency>
        <dependency>
            <groupId>io.netty</groupId>
            <artifactId>netty-buffer</artifactId>
            <scope>provided</scope>
        </dependency>
        <dependency>
            <groupId>io.netty</groupId>
            <artifactId>netty-transport</artifactId>
            <scope>provided</scope>
        </dependency>
        <dependency>
            <groupId>io.netty</groupId>
            <artifactId>netty-codec-base</artifactId>
            <scope>provided</scope>
        </dependency>
#end
        <!-- The kits that run the packaged bundle inside Felix, with an embedded broker. -->
        <dependency>
            <groupId>io.mortise</groupId>
            <artifactId>mortise-protocol-testing</artifactId>
            <scope>test</scope>
        </dependency>
    </dependencies>

    <build>
        <plugins>
            <plugin>
                <groupId>org.apache.maven.plugins</groupId>
                <artifactId>maven-surefire-plugin</artifactId>
                <executions>
                    <execution>
                        <!-- These tests load the bundle, so they run after the phase "package". -->
                        <id>bundle-tests</id>
                        <phase>integration-test</phase>
                        <goals>
                            <goal>test</goal>
                        </goals>
                        <configuration>
                            <test>*IT</test>
                            <systemPropertyVariables>
                                <plugin.bundle>target/${dollar}{project.build.finalName}.jar</plugin.bundle>
                                <!-- Recording each access to a buffer is too slow for large messages. -->
                                <io.netty.leakDetection.targetRecords>0</io.netty.leakDetection.targetRecords>
                            </systemPropertyVariables>
                        </configuration>
                    </execution>
                </executions>
            </plugin>
        </plugins>
    </build>
</project>
