// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.connector.kafkaconnect.camel;

import static io.mortise.connector.kafkaconnect.camel.Reflection.get;
import static io.mortise.connector.kafkaconnect.camel.Reflection.type;

import io.mortise.connector.kafkaconnect.plugin.ConnectPlugin;

import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.util.Collection;

/**
 * Checks that a bus of EventBridge exists. The service accepts and drops events for a missing one.
 */
final class EventBus {
    private static final String SDK = "software.amazon.awssdk.services.eventbridge.";

    private EventBus() {}

    /**
     * Describes the bus with the client of a started Camel context. Must be called with the
     * plugin's class loader as the context class loader.
     */
    static Object describe(ConnectPlugin plugin, Object camel, String name) throws Exception {
        Class<?> endpointType =
                type(plugin, "org.apache.camel.component.aws2.eventbridge.EventbridgeEndpoint");
        Object endpoint =
                ((Collection<?>) get(camel, "getEndpoints"))
                        .stream().filter(endpointType::isInstance).findFirst().orElseThrow();

        // The SDK's implementations are not public, so their methods are taken from the interfaces.
        Class<?> requestType = type(plugin, SDK + "model.DescribeEventBusRequest");
        Class<?> builderType = type(plugin, requestType.getName() + "$Builder");
        Object builder = get(requestType, "builder");
        builderType.getMethod("name", String.class).invoke(builder, name);
        Object request = builderType.getMethod("build").invoke(builder);
        try {
            return type(plugin, SDK + "EventBridgeClient")
                    .getMethod("describeEventBus", requestType)
                    .invoke(get(endpoint, "getEventbridgeClient"), request);
        } catch (InvocationTargetException failed) {
            throw new IOException("cannot find the event bus " + name, failed.getCause());
        }
    }
}
