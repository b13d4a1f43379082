// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.endurance;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.mortise.connector.testing.TestTools;
import io.mortise.spi.testing.FreePorts;

import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** One Cassandra node that forces every write to disk, with a minimal client of protocol 4. */
final class CassandraSystem extends ProcessSystem {
    private static final byte ERROR = 0;
    private static final byte STARTUP = 1;
    private static final byte QUERY = 7;
    private static final short CONSISTENCY_ONE = 1;
    private static final String OPENED =
            "java.io java.lang java.lang.reflect java.nio java.util java.util.concurrent"
                    + " java.util.concurrent.atomic jdk.internal.misc jdk.internal.ref sun.nio.ch";

    CassandraSystem(Path parent) throws Exception {
        super(parent.resolve("cassandra"));
        Path configuration =
                Files.writeString(
                        folder.resolve("cassandra.yaml"),
                        """
                        partitioner: org.apache.cassandra.dht.Murmur3Partitioner
                        endpoint_snitch: SimpleSnitch
                        commitlog_sync: batch
                        listen_address: 127.0.0.1
                        rpc_address: 127.0.0.1
                        native_transport_port: %d
                        storage_port: %d
                        seed_provider:
                          - class_name: org.apache.cassandra.locator.SimpleSeedProvider
                            parameters: [seeds: "127.0.0.1:%2$d"]
                        """
                                .formatted(port(), FreePorts.next()));
        List<String> command =
                new ArrayList<>(
                        java(
                                "cassandra/server",
                                "-Xmx512m",
                                "-Dcassandra.config=" + configuration.toUri(),
                                "-Dcassandra.storagedir=" + folder,
                                "-Dcassandra-foreground=yes",
                                "-Dcassandra.skip_wait_for_gossip_to_settle=0",
                                "--add-exports=java.rmi/sun.rmi.registry=ALL-UNNAMED",
                                "--add-opens=java.management/com.sun.jmx.remote.security=ALL-UNNAMED"));
        command.set(0, TestTools.program("java", "cassandra").toString());
        for (String name : OPENED.split(" ", -1)) {
            command.add("--add-opens=java.base/" + name + "=ALL-UNNAMED");
        }
        command.add("org.apache.cassandra.service.CassandraDaemon");
        start(command);
    }

    @Override
    public void prepareSink(String place) throws IOException {
        query(
                "CREATE KEYSPACE IF NOT EXISTS shop WITH replication ="
                        + " {'class': 'SimpleStrategy', 'replication_factor': 1}");
        query("CREATE TABLE shop." + place + " (id int PRIMARY KEY, text text)");
    }

    @Override
    public List<String> read(String place) throws IOException {
        return List.of(query("SELECT text FROM shop." + place));
    }

    /** Returns the undecoded body of the result. */
    private String query(String cql) throws IOException {
        try (var socket = new Socket(InetAddress.getLoopbackAddress(), port())) {
            exchange(socket, STARTUP, "\0\1\0\13CQL_VERSION\0\0053.0.0".getBytes(ISO_8859_1));
            var body = ByteBuffer.allocate(cql.length() + 7);
            body.putInt(cql.length()).put(cql.getBytes(ISO_8859_1)).putShort(CONSISTENCY_ONE);
            return exchange(socket, QUERY, body.array());
        }
    }

    private static String exchange(Socket socket, byte opcode, byte[] body) throws IOException {
        var frame = ByteBuffer.allocate(9 + body.length);
        frame.putInt(4 << 24).put(opcode).putInt(body.length).put(body);
        socket.getOutputStream().write(frame.array());
        var in = new DataInputStream(socket.getInputStream());
        in.skipNBytes(4);
        byte kind = in.readByte();
        String answer = new String(in.readNBytes(in.readInt()), ISO_8859_1);
        assertThat(kind).as(answer).isNotEqualTo(ERROR);
        return answer;
    }
}
