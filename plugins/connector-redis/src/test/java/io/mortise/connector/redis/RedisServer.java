// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.redis;

import io.mortise.connector.testing.ConnectorBroker;
import io.mortise.connector.testing.FolderCopy;
import io.mortise.connector.testing.ServerProcess;
import io.mortise.connector.testing.TestTools;
import io.mortise.spi.testing.FreePorts;

import redis.clients.jedis.Connection;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.Protocol.Command;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** A real redis-server on loopback that keeps what it has acknowledged. */
final class RedisServer implements AutoCloseable {
    private final Path folder = Files.createTempDirectory("redis");
    private final int port = FreePorts.next();
    private ServerProcess process = launch();

    RedisServer() throws IOException, InterruptedException {}

    private ServerProcess launch() throws IOException, InterruptedException {
        return ServerProcess.start(
                folder,
                port,
                List.of(
                        TestTools.program("redis-server", "redis-server").toString(),
                        "--port",
                        Integer.toString(port),
                        "--bind",
                        "127.0.0.1",
                        "--dir",
                        folder.toString(),
                        "--save",
                        "",
                        "--appendonly",
                        "yes",
                        "--appendfsync",
                        "always"));
    }

    String uri() {
        return "redis://127.0.0.1:" + port;
    }

    /** One command; its answer with bytes as text. */
    Object ask(Command command, String... arguments) {
        try (var connection = new Connection(new HostAndPort("127.0.0.1", port))) {
            connection.sendCommand(command, arguments);
            return text(connection.getOne());
        }
    }

    /** The same command for each of several arguments. */
    List<Object> askAll(Command command, List<String[]> arguments) {
        try (var connection = new Connection(new HostAndPort("127.0.0.1", port))) {
            arguments.forEach(one -> connection.sendCommand(command, one));
            return connection.getMany(arguments.size()).stream().map(RedisServer::text).toList();
        }
    }

    private static Object text(Object answer) {
        return switch (answer) {
            case null -> "nil";
            case byte[] bytes -> new String(bytes, StandardCharsets.UTF_8);
            case List<?> list -> list.stream().map(RedisServer::text).toList();
            default -> answer;
        };
    }

    FolderCopy copyData() throws IOException, InterruptedException {
        return new FolderCopy(folder.resolve("appendonlydir"));
    }

    void kill() throws InterruptedException {
        process.kill();
    }

    void restart() throws IOException, InterruptedException {
        process = launch();
        ConnectorBroker.await(() -> ask(Command.PING).equals("PONG"), () -> "Redis still loads");
    }

    @Override
    public void close() throws IOException, InterruptedException {
        process.kill(); // nobody wants its data
        ServerProcess.delete(folder);
    }
}
