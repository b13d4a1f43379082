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

    <artifactId>mortise-connector-iceberg</artifactId>
    <name>Mortise connector: Apache Iceberg</name>
    <description>Iceberg tables in S3: sink.</description>

    <properties>
        <mortise.architecture.libraries>io.mortise.drivers io.mortise.lake io.mortise.mapping com.fasterxml.jackson software.amazon.awssdk org.apache.parquet org.apache.iceberg org.apache.hc org.postgresql</mortise.architecture.libraries>
    </properties>

    <dependencies>
        <dependency>
            <groupId>io.mortise</groupId>
            <artifactId>mortise-lake</artifactId>
        </dependency>
        <dependency>
            <groupId>software.amazon.awssdk</groupId>
            <artifactId>s3</artifactId>
        </dependency>
        <dependency>
            <groupId>io.mortise</groupId>
            <artifactId>mortise-drivers</artifactId>
        </dependency>
        <dependency>
            <groupId>org.apache.iceberg</groupId>
            <artifactId>iceberg-core</artifactId>
            <version>${iceberg.version}</version>
        </dependency>
        <dependency>
            <groupId>org.apache.iceberg</groupId>
            <artifactId>iceberg-bundled-guava</artifactId>
            <version>${iceberg.version}</version>
        </dependency>
        <dependency>
            <groupId>org.apache.httpcomponents.client5</groupId>
            <artifactId>httpclient5</artifactId>
            <version>${iceberg-httpclient.version}</version>
        </dependency>
        <dependency>
            <!-- Avro needs it when it cannot read or write a manifest. -->
            <groupId>commons-io</groupId>
            <artifactId>commons-io</artifactId>
            <version>${commons-io.version}</version>
        </dependency>
        <dependency>
            <groupId>org.postgresql</groupId>
            <artifactId>postgresql</artifactId>
        </dependency>
        <dependency>
            <!-- Error Prone reads the annotations of the driver's package. -->
            <groupId>org.checkerframework</groupId>
            <artifactId>checker-qual</artifactId>
            <version>${checker-qual.version}</version>
        </dependency>
        <dependency>
            <groupId>io.mortise</groupId>
            <artifactId>mortise-connector-testing</artifactId>
            <scope>test</scope>
        </dependency>
    </dependencies>

    <profiles>
        <profile>
            <!-- A build without tests does not download DuckDB. -->
            <id>tests</id>
            <activation>
                <property>
                    <name>!maven.test.skip</name>
                </property>
            </activation>
            <dependencies>
                <dependency>
                    <!-- An independent reader of Parquet. -->
                    <groupId>org.duckdb</groupId>
                    <artifactId>duckdb_jdbc</artifactId>
                    <scope>test</scope>
                </dependency>
                <dependency>
                    <groupId>io.mortise</groupId>
                    <artifactId>mortise-connector-s3</artifactId>
                    <version>${mortise.version}</version>
                    <type>test-jar</type>
                    <scope>test</scope>
                </dependency>
                <dependency>
                    <groupId>io.mortise</groupId>
                    <artifactId>mortise-connector-jdbc</artifactId>
                    <version>${mortise.version}</version>
                    <type>test-jar</type>
                    <scope>test</scope>
                </dependency>
            </dependencies>
        </profile>
    </profiles>
</project>
