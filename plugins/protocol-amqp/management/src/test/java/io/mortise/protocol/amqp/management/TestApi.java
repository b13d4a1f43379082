// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.management;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.protocol.amqp.host.VirtualHosts;
import io.mortise.protocol.amqp.session.AmqpSettings;
import io.mortise.protocol.amqp.session.Counters;
import io.mortise.protocol.amqp.session.Limits;
import io.mortise.protocol.amqp.session.Usage;
import io.mortise.protocol.amqp.traffic.Traffic;
import io.mortise.spi.TenantId;
import io.mortise.spi.runtime.MemoryBudget;
import io.mortise.spi.security.Principal;
import io.mortise.spi.testing.MemoryBroker;
import io.netty.channel.DefaultEventLoop;
import io.netty.channel.EventLoop;
import io.netty.util.concurrent.DefaultThreadFactory;

import org.jspecify.annotations.Nullable;

import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The API of a broker in memory, asked without HTTP by somebody who may do everything. */
public final class TestApi {
    /** Where it declares things, as a client does. */
    private static final EventLoop LOOP =
            new DefaultEventLoop(new DefaultThreadFactory("test-api", true));

    private final MemoryBroker memory = new MemoryBroker();
    private final VirtualHosts hosts;
    private final ManagementContext inside;
    private final Routes routes;

    public TestApi() {
        Traffic traffic = new Traffic();
        hosts = new VirtualHosts(memory, traffic);
        AmqpSettings settings = new AmqpSettings(1 << 20, 131_072, 3, 60, 10, 0, -1, -1, -1);
        Usage usage = new Usage(settings, new Limits(memory.definitions()), MemoryBudget.UNLIMITED);
        Counters counters = Counters.in(memory.metrics());
        inside = new ManagementContext(memory, settings, counters, usage, traffic, hosts, List::of);
        routes = Api.routes(inside);
    }

    /** What it shows. */
    public ManagementContext inside() {
        return inside;
    }

    /**
     * Asks.
     *
     * @param path with its query
     * @param body JSON; empty: none
     * @return what is answered, as who reads the JSON has it
     */
    @Nullable Object ask(String method, String path, String body) {
        Map<String, String> query = new HashMap<>();
        int mark = path.indexOf('?');
        if (mark >= 0) {
            for (String each : path.substring(mark + 1).split("&")) {
                String[] parameter = each.split("=", 2);
                query.put(parameter[0], parameter[1]);
            }
        }
        Routes.Found found = routes.find(method, mark < 0 ? path : path.substring(0, mark));
        Principal admin = new Principal(TenantId.DEFAULT, "admin", false);
        Caller caller =
                new Caller(
                        admin,
                        "admin",
                        InetSocketAddress.createUnresolved("client", 50_000),
                        LOOP,
                        memory,
                        hosts);
        Call call = new Call(caller, found.variables(), query, null, body.getBytes(UTF_8), -1);
        Object said = found.handler().answer(call);
        return said instanceof Answer answer
                ? answer.status()
                : ManagementJson.read(ManagementJson.write(said));
    }

    @Nullable Object get(String path) {
        return ask("GET", path, "");
    }
}
