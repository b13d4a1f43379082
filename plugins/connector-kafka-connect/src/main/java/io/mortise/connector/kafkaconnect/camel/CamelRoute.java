// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.kafkaconnect.camel;

import static io.mortise.connector.kafkaconnect.camel.Reflection.call;
import static io.mortise.connector.kafkaconnect.camel.Reflection.get;
import static io.mortise.connector.kafkaconnect.camel.Reflection.type;

import io.mortise.connector.kafkaconnect.plugin.ConnectPlugin;
import io.mortise.connector.kafkaconnect.task.Failures;
import io.mortise.spi.connector.RetriableException;
import io.mortise.spi.connector.Settings;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.sql.Connection;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;

/**
 * A Camel context that runs one Kamelet. A source's messages go to the bean {@code receiver}. No
 * error handler intervenes, so a failure reaches the sender or the component's consumer.
 */
final class CamelRoute implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(CamelRoute.class);
    private static final long STOP_SECONDS = 5;

    private static final String ROUTE =
            "[{errorHandler: {noErrorHandler: {}}}, {route: {from: {uri: '%s', steps: [%s]}}}]";

    private final ConnectPlugin plugin;
    private final ConnectPlugin.Use use;
    private @Nullable Object context;
    private @Nullable Object producer;

    CamelRoute(ConnectPlugin plugin) {
        this.plugin = plugin;
        this.use = plugin.use();
    }

    /** Starts the Kamelet. The route must be closed even if this fails. */
    void start(Kamelet kamelet, Settings settings, Map<String, Object> beans) throws Exception {
        String definition = kamelet.with(settings);
        String uri = "kamelet:" + kamelet.type();
        String route =
                kamelet.isSource()
                        ? ROUTE.formatted(uri, "{process: {ref: receiver}}")
                        : ROUTE.formatted("direct:records", "{to: '" + uri + "'}");
        Map<String, Object> all = new HashMap<>(beans);
        all.putAll(kamelet.textBeans(settings));
        if (kamelet.review("endpoint").toString().contains("#bean:" + AzureBlobClient.BEAN)) {
            run(() -> all.put(AzureBlobClient.BEAN, AzureBlobClient.create(plugin, settings)));
        }
        run(() -> start(kamelet.type(), definition, route, all));
    }

    private Object start(String name, String definition, String route, Map<String, Object> beans)
            throws Exception {
        Class<?> type = type(plugin, "org.apache.camel.impl.DefaultCamelContext");
        Object camel = type.getConstructor().newInstance();
        context = camel;
        call(camel, "setApplicationContextClassLoader", type.getClassLoader());
        call(camel, "setStreamCaching", false); // would read a file of any size into memory
        call(get(camel, "getShutdownStrategy"), "setTimeout", STOP_SECONDS);
        for (Map.Entry<String, Object> bean : beans.entrySet()) {
            call(get(camel, "getRegistry"), "bind", bean.getKey(), bean.getValue());
        }
        Class<?> resources = type(plugin, "org.apache.camel.support.ResourceHelper");
        call(
                get(
                        type(plugin, "org.apache.camel.support.PluginHelper"),
                        "getRoutesLoader",
                        camel),
                "loadRoutes",
                List.of(
                        get(resources, "fromString", name + ".kamelet.yaml", definition),
                        get(resources, "fromString", "route.yaml", route)));
        call(camel, "start");
        producer = get(camel, "createProducerTemplate");
        return camel;
    }

    /** Passes a message to a sink's Kamelet, and returns when that has finished with it. */
    void send(Object body, Map<String, Object> headers) throws Exception {
        Object template = Objects.requireNonNull(producer, "not started");
        run(() -> call(template, "sendBodyAndHeaders", "direct:records", body, headers));
    }

    /** Throws a retriable exception unless the event bus of an EventBridge sink exists. */
    void requireEventBus(String name) throws Exception {
        Object camel = Objects.requireNonNull(context, "not started");
        run(() -> EventBus.describe(plugin, camel, name));
    }

    /** Reads the columns of a table through the data source of a SQL sink. */
    List<FractionCheck.Column> describe(String table, int secondDigits) throws Exception {
        List<FractionCheck.Column> columns = new ArrayList<>();
        run(
                () -> {
                    try (Connection connection = (Connection) get(dataSource(), "getConnection")) {
                        return columns.addAll(
                                FractionCheck.describe(connection, table, secondDigits));
                    }
                });
        return columns;
    }

    private Object dataSource() throws Exception {
        Class<?> sql = type(plugin, "org.apache.camel.component.sql.SqlEndpoint");
        var endpoints =
                (Collection<?>) get(Objects.requireNonNull(context, "not started"), "getEndpoints");
        return get(
                endpoints.stream().filter(sql::isInstance).findFirst().orElseThrow(),
                "getDataSource");
    }

    /** Calls Camel. Every exception is retriable, because no list could name all outages. */
    private void run(Callable<@Nullable Object> work) throws Exception {
        try {
            plugin.call(work);
        } catch (InterruptedException interrupted) {
            throw interrupted;
        } catch (Exception failed) {
            throw retriable(failed);
        }
    }

    /** Wraps a failure, without the messages about routes and exchanges that Camel puts first. */
    static RetriableException retriable(Throwable failure) {
        Throwable shown = failure;
        while (shown.getCause() != null
                && shown.getClass()
                        .getPackageName()
                        .matches("org.apache.camel(.component.kamelet)?")) {
            shown = shown.getCause();
        }
        return new RetriableException(Failures.describe(shown), shown);
    }

    @Override
    public void close() {
        try (use) {
            for (Object service : new @Nullable Object[] {producer, context}) {
                if (service != null) {
                    plugin.call(() -> call(service, "stop"));
                }
            }
        } catch (Exception | LinkageError failed) {
            LOG.warn("A route of {} did not stop cleanly", plugin.title(), failed);
        }
    }
}
