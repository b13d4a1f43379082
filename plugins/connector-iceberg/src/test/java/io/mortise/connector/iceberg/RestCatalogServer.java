// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.iceberg;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.annotation.JsonAutoDetect;
import com.fasterxml.jackson.annotation.PropertyAccessor;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;

import org.apache.iceberg.catalog.Catalog;
import org.apache.iceberg.catalog.SupportsNamespaces;
import org.apache.iceberg.catalog.TableIdentifier;
import org.apache.iceberg.exceptions.CommitFailedException;
import org.apache.iceberg.exceptions.NoSuchNamespaceException;
import org.apache.iceberg.exceptions.NoSuchTableException;
import org.apache.iceberg.rest.CatalogHandlers;
import org.apache.iceberg.rest.RESTCatalogProperties.SnapshotMode;
import org.apache.iceberg.rest.RESTSerializers;
import org.apache.iceberg.rest.requests.CreateNamespaceRequest;
import org.apache.iceberg.rest.requests.CreateTableRequest;
import org.apache.iceberg.rest.requests.UpdateTableRequest;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;

/** Serves one table with Iceberg's own REST handlers, behind an OAuth 2 login. */
final class RestCatalogServer implements AutoCloseable {
    /** Decides when a commit is applied, and what the client learns of it. */
    interface Interceptor {
        Object commit(Callable<Object> apply) throws Exception;
    }

    private final ObjectMapper json =
            new ObjectMapper()
                    .setVisibility(PropertyAccessor.FIELD, JsonAutoDetect.Visibility.ANY)
                    .setPropertyNamingStrategy(PropertyNamingStrategies.KEBAB_CASE);
    private final AtomicReference<Interceptor> interceptor = new AtomicReference<>(Callable::call);
    private final AtomicInteger token = new AtomicInteger();
    private final Catalog catalog;
    private final TableIdentifier table;
    private final HttpServer server;

    RestCatalogServer(Catalog catalog, TableIdentifier table) throws IOException {
        this.catalog = catalog;
        this.table = table;
        RESTSerializers.registerAll(json);
        server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0, "/", this::handle);
        server.setExecutor(Thread::startVirtualThread);
        server.start();
    }

    String url() {
        return "http://127.0.0.1:" + server.getAddress().getPort();
    }

    void interceptNextCommit(Interceptor next) {
        interceptor.set(next);
    }

    void expireToken() {
        token.incrementAndGet();
    }

    private void handle(HttpExchange exchange) throws IOException {
        int status = 200;
        Object body;
        try {
            body = route(exchange);
        } catch (Exception e) {
            status =
                    switch (e) {
                        case SecurityException _ -> 401;
                        case NoSuchTableException _, NoSuchNamespaceException _ -> 404;
                        case CommitFailedException _ -> 409;
                        default -> 500;
                    };
            body =
                    Map.of(
                            "error",
                            Map.of(
                                    "code",
                                    status,
                                    "type",
                                    e.getClass().getSimpleName(),
                                    "message",
                                    e.toString()));
        }
        try (exchange) {
            exchange.sendResponseHeaders(status, 0);
            json.writeValue(exchange.getResponseBody(), body);
        }
    }

    private Object route(HttpExchange exchange) throws Exception {
        String path = exchange.getRequestURI().getPath();
        String body = new String(exchange.getRequestBody().readAllBytes(), UTF_8);
        if (path.equals("/v1/oauth/tokens") && body.contains("client_secret=secret")) {
            return Map.of("access_token", "t" + token, "token_type", "bearer", "expires_in", 60);
        }
        if (!("Bearer t" + token).equals(exchange.getRequestHeaders().getFirst("Authorization"))) {
            throw new SecurityException("invalid token");
        }
        var namespaces = (SupportsNamespaces) catalog;
        return switch (exchange.getRequestMethod()
                + " "
                + path.replace(table.namespace().toString(), "N").replace(table.name(), "T")) {
            case "GET /v1/config" -> Map.of("defaults", Map.of(), "overrides", Map.of());
            case "GET /v1/namespaces/N" ->
                    CatalogHandlers.loadNamespace(namespaces, table.namespace());
            case "POST /v1/namespaces" ->
                    CatalogHandlers.createNamespace(
                            namespaces, json.readValue(body, CreateNamespaceRequest.class));
            case "POST /v1/namespaces/N/tables" ->
                    CatalogHandlers.createTable(
                            catalog,
                            table.namespace(),
                            json.readValue(body, CreateTableRequest.class));
            case "GET /v1/namespaces/N/tables/T" ->
                    CatalogHandlers.loadTable(catalog, table, SnapshotMode.ALL);
            case "POST /v1/namespaces/N/tables/T" ->
                    interceptor
                            .getAndSet(Callable::call)
                            .commit(
                                    () ->
                                            CatalogHandlers.updateTable(
                                                    catalog,
                                                    table,
                                                    json.readValue(
                                                            body, UpdateTableRequest.class)));
            default -> throw new UnsupportedOperationException(path);
        };
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
