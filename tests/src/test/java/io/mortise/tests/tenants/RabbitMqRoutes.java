// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.tenants;

import io.mortise.protocol.amqp.host.VirtualHosts;
import io.mortise.protocol.amqp.management.ManagementContext;
import io.mortise.protocol.amqp.session.AmqpSettings;
import io.mortise.protocol.amqp.session.Counters;
import io.mortise.protocol.amqp.session.Limits;
import io.mortise.protocol.amqp.session.Usage;
import io.mortise.protocol.amqp.traffic.Traffic;
import io.mortise.spi.runtime.MemoryBudget;
import io.mortise.spi.testing.MemoryBroker;

import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;

/** Reads the routes of RabbitMQ's management API from the plugin, which has no document of them. */
final class RabbitMqRoutes {
    private RabbitMqRoutes() {}

    /** Returns all routes as method and pattern, such as {@code GET /queues/{vhost}}. */
    static List<String> all() throws ReflectiveOperationException, InterruptedException {
        var memory = new MemoryBroker();
        var traffic = new Traffic();
        var settings = new AmqpSettings(1 << 20, 131_072, 3, 60, 10, 0, -1, -1, -1);
        var usage = new Usage(settings, new Limits(memory.definitions()), MemoryBudget.UNLIMITED);
        try (var hosts = new VirtualHosts(memory, traffic)) {
            var context =
                    new ManagementContext(
                            memory,
                            settings,
                            Counters.in(memory.metrics()),
                            usage,
                            traffic,
                            hosts,
                            List::of);
            Method build =
                    Class.forName(ManagementContext.class.getPackageName() + ".Api")
                            .getDeclaredMethod("routes", ManagementContext.class);
            build.setAccessible(true);
            List<String> all = new ArrayList<>();
            for (Object route : (List<?>) field(build.invoke(null, context), "routes")) {
                all.add(
                        field(route, "method")
                                + " /"
                                + String.join("/", (String[]) field(route, "path")));
            }
            return all;
        }
    }

    private static Object field(Object owner, String name) throws ReflectiveOperationException {
        Field field = owner.getClass().getDeclaredField(name);
        field.setAccessible(true);
        return field.get(owner);
    }
}
