// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.http.source;

import io.mortise.spi.connector.Guarantee;
import io.mortise.spi.connector.RetriableException;
import io.mortise.spi.connector.Setting;
import io.mortise.spi.connector.SettingFault;
import io.mortise.spi.connector.Settings;
import io.mortise.spi.connector.SourceConnector;
import io.mortise.spi.connector.SourceTask;
import io.mortise.spi.connector.TaskContext;
import io.mortise.spi.connector.TaskPlacement;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** A source connector that receives HTTP requests and responds once their records are durable. */
public final class HttpSource implements SourceConnector {
    private static final Set<String> LOOPBACK = Set.of("127.0.0.1", "::1", "localhost");
    private static final String LISTENER = "Listener";

    @Override
    public String name() {
        return "source";
    }

    @Override
    public String description() {
        return "Receives HTTP requests on its own port and writes their bodies to a topic.";
    }

    @Override
    public List<Setting> settings() {
        return List.of(
                Setting.text("topic", "topic that receives the records").need(),
                Setting.text("key.header", "request header whose value becomes the record's key"),
                Setting.integer("port", "port to listen on").need().between(1, 65_535).in(LISTENER),
                Setting.text("bind", "address to listen on; 0.0.0.0 for all IPv4 addresses")
                        .orElse("127.0.0.1")
                        .in(LISTENER),
                Setting.text("path", "path prefix of accepted requests").orElse("/").in(LISTENER),
                Setting.text(
                                "token",
                                "token that requests must send as 'Authorization:"
                                        + " Bearer TOKEN'; required unless bind is a loopback"
                                        + " address")
                        .hidden()
                        .in(LISTENER),
                Setting.integer("max.body.bytes", "maximum size of a request body")
                        .between(1, HttpSourceTask.MAX_WAITING_BYTES)
                        .orElse("1000000")
                        .in(LISTENER),
                Setting.integer("timeout.ms", "how long a body may take to arrive")
                        .between(1, 86_400_000)
                        .orElse("120000")
                        .in(LISTENER));
    }

    @Override
    public List<SettingFault> validate(Settings settings) {
        List<SettingFault> faults = new ArrayList<>();
        if (!settings.text("path").startsWith("/")) {
            faults.add(new SettingFault("path", "must begin with /"));
        }
        if (!LOOPBACK.contains(settings.text("bind")) && !settings.has("token")) {
            faults.add(
                    new SettingFault(
                            "token",
                            "is missing: with this 'bind' address, unauthenticated"
                                    + " remote clients could write to the topic"));
        }
        return faults;
    }

    /** Checks that the port is free. The check fails while the connector itself is running. */
    @Override
    public void test(TaskContext context) throws Exception {
        InetSocketAddress address = address(context.settings());
        try (var socket = new ServerSocket()) {
            socket.bind(address);
        } catch (IOException taken) {
            throw new RetriableException("cannot listen on " + address, taken);
        }
    }

    static InetSocketAddress address(Settings settings) {
        return new InetSocketAddress(settings.text("bind"), (int) settings.integer("port"));
    }

    /** A client that gets no response retries, although its records may have been written. */
    @Override
    public Guarantee guarantee(Settings settings) {
        return Guarantee.AT_LEAST_ONCE;
    }

    @Override
    public SourceTask task(TaskContext context) {
        return new HttpSourceTask(context);
    }

    @Override
    public TaskPlacement placement(Settings settings) {
        return TaskPlacement.ACTIVE_NODE;
    }
}
