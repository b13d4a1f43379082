// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.redis;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;

import io.mortise.connector.testing.OtherSystem;

import redis.clients.jedis.Protocol.Command;

import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;

/**
 * Streams and hashes of Redis for the tests of all shipped connectors, which load this class by its
 * name.
 */
public final class RedisSystem implements OtherSystem {
    private final RedisServer server = new RedisServer();

    public RedisSystem() throws Exception {}

    @Override
    public int port() {
        return URI.create(server.uri()).getPort();
    }

    /** Returns the entries of the stream PLACE and the hashes PLACE:*, as JSON objects. */
    @Override
    public List<String> read(String place) throws Exception {
        List<String> objects = new ArrayList<>();
        for (Object entry : (List<?>) server.ask(Command.XRANGE, place, "-", "+")) {
            objects.add(toJson((List<?>) ((List<?>) entry).get(1)));
        }
        for (Object key : (List<?>) server.ask(Command.KEYS, place + ":*")) {
            objects.add(toJson((List<?>) server.ask(Command.HGETALL, key.toString())));
        }
        return objects;
    }

    private static String toJson(List<?> namesAndValues) {
        ObjectNode object = JsonNodeFactory.instance.objectNode();
        for (int i = 0; i < namesAndValues.size(); i += 2) {
            object.put(namesAndValues.get(i).toString(), namesAndValues.get(i + 1).toString());
        }
        return object.toString();
    }

    @Override
    public void write(String place, List<String> values) throws Exception {
        server.askAll(
                Command.XADD,
                values.stream().map(it -> new String[] {place, "*", "value", it}).toList());
    }

    @Override
    public AutoCloseable enter(Mode mode, String place) throws Exception {
        if (mode == Mode.FULL) {
            server.ask(Command.CONFIG, "SET", "maxmemory", "1");
            return () -> server.ask(Command.CONFIG, "SET", "maxmemory", "0");
        }
        // A replica of a primary that never answers keeps its data.
        var primary = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
        server.ask(Command.REPLICAOF, "127.0.0.1", Integer.toString(primary.getLocalPort()));
        return () -> {
            try (primary) {
                server.ask(Command.REPLICAOF, "NO", "ONE");
            }
        };
    }

    @Override
    public void close() throws Exception {
        server.close();
    }
}
