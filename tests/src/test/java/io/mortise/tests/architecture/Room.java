// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.architecture;

import java.util.List;

/**
 * One module, and what its classes may refer to beside the JDK and their own packages.
 *
 * @param folder the module's folder below the root, as {@code plugins/protocol-mqtt}
 * @param root the package that all its classes lie in or below
 * @param mayUse prefixes of class names; a rule of {@link Rules} may narrow them for some packages
 */
record Room(String folder, String root, List<String> mayUse) {
    private static final String SPI = "io.mortise.spi.";
    private static final String JSPECIFY = "org.jspecify.";
    private static final String SLF4J = "org.slf4j.";
    private static final String NETTY = "io.netty.";
    private static final String JACKSON = "com.fasterxml.jackson.";
    private static final String CONNECTIONS = "io.mortise.connections.";
    private static final String KAFKA = "org.apache.kafka.";

    Room {
        mayUse = List.copyOf(mayUse);
    }

    static List<Room> all() {
        return List.of(
                // What of Netty each package of the SPI may name is a rule of its own.
                new Room("spi", "io.mortise.spi", List.of(NETTY, "org.osgi.annotation.", JSPECIFY)),
                // Its libraries are its own business; which package may use OSGi and Ratis is a
                // rule.
                new Room(
                        "kernel",
                        "io.mortise.kernel",
                        List.of(
                                SPI,
                                NETTY,
                                SLF4J,
                                JSPECIFY,
                                JACKSON,
                                "org.osgi.",
                                "org.apache.felix.",
                                "org.apache.ratis.",
                                "io.micrometer.",
                                "io.prometheus.",
                                "com.sun.management.", // docs/adr/0050-process-figures.md
                                "net.jpountz.",
                                "com.github.luben.zstd.",
                                "org.roaringbitmap.",
                                "org.xerial.snappy.")),
                plugin("connections", "connections", NETTY),
                plugin("protocol-mqtt", "protocol.mqtt", NETTY, CONNECTIONS),
                plugin("amqp-model", "protocol.amqp", NETTY),
                plugin("amqp-wire", "protocol.amqp", NETTY, CONNECTIONS),
                plugin("amqp-management", "protocol.amqp", NETTY, JACKSON, CONNECTIONS),
                plugin("protocol-amqp", "protocol.amqp", NETTY, CONNECTIONS),
                plugin(
                        "protocol-kafka",
                        "protocol.kafka",
                        NETTY,
                        CONNECTIONS,
                        KAFKA,
                        "com.yammer.metrics.",
                        "com.google.re2j."),
                plugin(
                        "protocol-rocketmq",
                        "protocol.rocketmq",
                        NETTY,
                        CONNECTIONS,
                        "com.google.protobuf."),
                plugin("storage-segment", "storage.segment"),
                plugin("storage-memory", "storage.memory"),
                plugin("storage-rocksdb", "storage.rocksdb", "org.rocksdb."),
                plugin("auth-builtin", "auth.builtin", JACKSON, "org.yaml.snakeyaml."),
                plugin("auth-jwt", "auth.jwt", "com.nimbusds."),
                plugin("tracing-otlp", "tracing.otlp", "io.opentelemetry."),
                plugin(
                        "formats",
                        "formats",
                        JACKSON,
                        "org.apache.avro.",
                        "com.google.protobuf.",
                        "com.networknt.schema."),
                plugin("connector-jdbc", "connector.jdbc", JACKSON, "org.postgresql."),
                plugin(
                        "connector-mongodb",
                        "connector.mongodb",
                        JACKSON,
                        "com.mongodb.",
                        "org.bson."),
                plugin("connector-pulsar", "connector.pulsar", "org.apache.pulsar."),
                plugin(
                        "connector-s3",
                        "connector.s3",
                        JACKSON,
                        "software.amazon.awssdk.",
                        "org.apache.parquet.",
                        "io.airlift.compress."),
                plugin(
                        "connector-debezium",
                        "connector.debezium",
                        JACKSON,
                        KAFKA,
                        "io.debezium.",
                        "org.bson."),
                plugin("connector-http", "connector.http", JACKSON, "com.sun.net.httpserver."),
                plugin("connector-redis", "connector.redis", JACKSON, "redis.clients.jedis."),
                plugin("connector-opensearch", "connector.opensearch", JACKSON),
                plugin("connector-kafka-connect", "connector.kafkaconnect", JACKSON, KAFKA, NETTY),
                plugin("connector-kafka", "connector.kafka", KAFKA),
                plugin("connector-mqtt", "connector.mqtt", "org.eclipse.paho."),
                plugin("connector-amqp", "connector.amqp", JACKSON, "com.rabbitmq.client."),
                plugin("connector-file", "connector.file", JACKSON),
                plugin("admin-http", "admin.http", NETTY, JACKSON),
                plugin("admin-console", "admin.console"),
                new Room("cli", "io.mortise.cli", List.of("picocli.", JACKSON, JSPECIFY)));
    }

    /**
     * A plugin sees the SPI and its own libraries: never the kernel, never another plugin, never
     * OSGi.
     */
    private static Room plugin(String folder, String root, String... libraries) {
        var mayUse = new java.util.ArrayList<>(List.of(SPI, SLF4J, JSPECIFY));
        mayUse.addAll(List.of(libraries));
        return new Room("plugins/" + folder, "io.mortise." + root, mayUse);
    }

    boolean owns(String className) {
        return className.startsWith(root + ".");
    }

    /** The part of a package below this room's root, empty for the root itself. */
    String packageBelow(String packageName) {
        return packageName.equals(root) ? "" : packageName.substring(root.length() + 1);
    }
}
