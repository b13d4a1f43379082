// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.login;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;

import io.mortise.spi.testing.FreePorts;
import io.mortise.tests.listener.Certificates;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

import javax.net.ssl.SSLContext;

/** An HTTPS server whose certificate, from a private authority, is valid for 127.0.0.1. */
final class HttpsService implements AutoCloseable {
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private final SSLContext tls = SSLContext.getInstance("TLS");
    private final String caCertificate;
    private final InetSocketAddress address;
    private final HttpHandler handler;
    private HttpsServer server;

    HttpsService(Path folder, String host, HttpHandler handler) throws Exception {
        var certificates = new Certificates(Files.createDirectories(folder));
        certificates.issue("server", Certificates.EC, 2);
        tls.init(certificates.keys("server").getKeyManagers(), null, null);
        this.caCertificate = Files.readString(folder.resolve("ca.crt"));
        this.address = new InetSocketAddress(host, FreePorts.next());
        this.handler = handler;
        this.server = listen();
    }

    private HttpsServer listen() throws IOException {
        HttpsServer created = HttpsServer.create(address, 0, "/", handler);
        created.setHttpsConfigurator(new HttpsConfigurator(tls));
        created.setExecutor(threads);
        created.start();
        return created;
    }

    String url(String path) {
        return "https://" + address.getHostString() + ":" + address.getPort() + path;
    }

    String caCertificate() {
        return caCertificate;
    }

    static void respond(HttpExchange exchange, int status, String body) throws IOException {
        try (exchange) {
            byte[] bytes = body.getBytes(UTF_8);
            exchange.sendResponseHeaders(status, bytes.length == 0 ? -1 : bytes.length);
            if (bytes.length > 0) {
                exchange.getResponseBody().write(bytes);
            }
        }
    }

    void stop() {
        server.stop(0);
    }

    void start() throws IOException {
        server = listen();
    }

    @Override
    public void close() {
        stop();
        threads.shutdownNow();
    }
}
