// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.management;

import io.mortise.protocol.amqp.codec.FieldTable;
import io.mortise.protocol.amqp.host.GlobalParameters;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Map;

/**
 * The routes for {@code /global-parameters} and for {@code /cluster-name}, which is a global
 * parameter.
 */
final class GlobalParameterRoutes {
    /** The name prefix of RabbitMQ's internal parameters, which are excluded from definitions. */
    private static final String INTERNAL = "internal";

    private final GlobalParameters parameters;

    private GlobalParameterRoutes(GlobalParameters parameters) {
        this.parameters = parameters;
    }

    static void add(Routes routes, ManagementContext inside) {
        GlobalParameterRoutes it = new GlobalParameterRoutes(inside.hosts().parameters());
        routes.add("GET", "/global-parameters", it::list);
        routes.add("GET", "/global-parameters/{name}", it::show);
        routes.add("PUT", "/global-parameters/{name}", it::put);
        routes.add("DELETE", "/global-parameters/{name}", it::delete);
        routes.add(
                "GET",
                "/cluster-name",
                _ -> ManagementJson.object("name", it.parameters.clusterName()));
        routes.add("PUT", "/cluster-name", it::rename);
    }

    /** Returns the parameters in the format of definitions. */
    static List<Map<String, @Nullable Object>> exported(GlobalParameters parameters) {
        return parameters.all().entrySet().stream()
                .filter(it -> !it.getKey().startsWith(INTERNAL))
                .map(it -> row(it.getKey(), it.getValue()))
                .toList();
    }

    /** Validates a parameter from imported definitions. */
    static void check(Fields parameter) {
        parameter.text("name");
        table(value(parameter));
    }

    static void imported(GlobalParameters parameters, Fields parameter) {
        String name = parameter.text("name");
        if (!name.startsWith(INTERNAL)) {
            set(parameters, name, value(parameter));
        }
    }

    private static Map<String, @Nullable Object> row(String name, FieldTable table) {
        Map<String, @Nullable Object> row = ManagementJson.object("name", name);
        row.putAll(Tables.json(table));
        return row;
    }

    private static @Nullable Object value(Fields parameter) {
        if (!parameter.all().containsKey(GlobalParameters.VALUE)) {
            throw ApiException.badRequest("[{key_missing,value}]");
        }
        return parameter.all().get(GlobalParameters.VALUE);
    }

    private static void set(GlobalParameters parameters, String name, @Nullable Object value) {
        parameters.set(name, table(value)).toCompletableFuture().join();
    }

    private static FieldTable table(@Nullable Object value) {
        return Tables.of(ManagementJson.object(GlobalParameters.VALUE, value));
    }

    private Object list(Call call) {
        call.need(Tag.POLICYMAKER);
        return Listing.of(
                call.query(),
                parameters.all().entrySet().stream()
                        .map(it -> row(it.getKey(), it.getValue()))
                        .toList());
    }

    private Object show(Call call) {
        call.need(Tag.POLICYMAKER);
        String name = call.variable("name");
        FieldTable found = parameters.all().get(name);
        if (found == null) {
            throw ApiException.notFound();
        }
        return row(name, found);
    }

    private Object put(Call call) {
        call.need(Tag.POLICYMAKER);
        String name = call.variable("name");
        boolean there = parameters.all().containsKey(name);
        set(parameters, name, value(call.body()));
        return Answer.put(!there);
    }

    private Object delete(Call call) {
        show(call);
        parameters.set(call.variable("name"), null).toCompletableFuture().join();
        return Answer.NO_CONTENT;
    }

    private Object rename(Call call) {
        call.need(Tag.ADMINISTRATOR);
        set(parameters, GlobalParameters.CLUSTER_NAME, call.body().text("name"));
        return Answer.NO_CONTENT;
    }
}
