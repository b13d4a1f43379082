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

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** Requests to a topic: each is answered when its records are durable. */
public final class HttpSource implements SourceConnector {
    private static final Set<String> LOOPBACK = Set.of("127.0.0.1", "::1", "localhost");
    private static final String LISTENER = "Listener";

    @Override
    public String name() {
        return "source";
    }

    @Override
    public String description() {
        return "Takes HTTP requests on a port of its own and writes their bodies to a topic.";
    }

    @Override
    public List<Setting> settings() {
        return List.of(
                Setting.text("topic", "where records go").need(),
                Setting.text("key.header", "header of a request whose value is the record's key"),
                Setting.integer("port", "that it listens on")
                        .need()
                        .between(1, 65_535)
                        .in(LISTENER),
                Setting.text("bind", "its address; 0.0.0.0 is every IPv4 one")
                        .orElse("127.0.0.1")
                        .in(LISTENER),
                Setting.text("path", "below which requests are taken").orElse("/").in(LISTENER),
                Setting.text(
                                "token",
                                "what requests must show as 'Authorization: Bearer TOKEN'; needed"
                                        + " beyond loopback")
                        .hidden()
                        .in(LISTENER),
                Setting.integer("max.body.bytes", "largest body of a request")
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
                            "is missing: with this 'bind' strangers could write to the topic"));
        }
        return faults;
    }

    /** Whether the port is free; that of a connector that runs is not. */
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

    /** Who gets no answer sends again, though the records may be there. */
    @Override
    public Guarantee guarantee(Settings settings) {
        return Guarantee.AT_LEAST_ONCE;
    }

    @Override
    public SourceTask task(TaskContext context) {
        return new HttpSourceTask(context);
    }
}
