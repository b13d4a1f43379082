// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.process;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;

import io.mortise.connector.testing.ConnectorBroker;
import io.mortise.connector.testing.ServerProcess;
import io.mortise.connector.testing.TestTools;
import io.mortise.spi.testing.FreePorts;

import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;

/** A real InfluxDB, ClickHouse or VictoriaMetrics on loopback. The first two require a login. */
final class SeriesServer implements AutoCloseable {
    static final String USER = "plant";
    static final String PASSWORD = "p@ss:w0rd +4711";

    private static final ObjectMapper JSON = new ObjectMapper();

    private final HttpClient client =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final Path folder;
    private final int port;
    private final List<String> command;
    private ServerProcess process;

    private SeriesServer(Path folder, int port, String program, String... arguments)
            throws Exception {
        this.folder = folder;
        this.port = port;
        this.command = new ArrayList<>(List.of(TestTools.program(program).toString()));
        command.addAll(List.of(arguments));
        start();
    }

    /** Starts an InfluxDB with the database {@code plant}. */
    static SeriesServer influx(Path folder) throws Exception {
        int port = FreePorts.next();
        Files.writeString(
                Files.createDirectories(folder).resolve("conf"),
                """
                reporting-enabled = false
                bind-address = "127.0.0.1:%d"
                [meta]
                dir = "meta"
                [data]
                dir = "data"
                wal-dir = "wal"
                query-log-enabled = false
                [monitor]
                store-enabled = false
                [http]
                bind-address = "127.0.0.1:%d"
                auth-enabled = true
                log-enabled = false
                """
                        .formatted(FreePorts.next(), port));
        var server = new SeriesServer(folder, port, "influxd", "-config", "conf");
        server.influxQl(
                "CREATE USER %s WITH PASSWORD '%s' WITH ALL PRIVILEGES".formatted(USER, PASSWORD));
        server.influxQl("CREATE DATABASE plant");
        return server;
    }

    /** Starts a ClickHouse whose profile would skip invalid rows and unknown members silently. */
    static SeriesServer clickHouse(Path folder) throws Exception {
        int port = FreePorts.next();
        Files.writeString(
                Files.createDirectories(folder).resolve("conf.xml"),
                """
                <yandex>
                  <logger><level>warning</level><console>1</console></logger>
                  <listen_host>127.0.0.1</listen_host>
                  <http_port>%d</http_port>
                  <path>%s/data/</path>
                  <mark_cache_size>16777216</mark_cache_size>
                  <timezone>UTC</timezone>
                  <users_config>conf.xml</users_config>
                  <profiles><default>
                    <input_format_allow_errors_num>100</input_format_allow_errors_num>
                    <input_format_skip_unknown_fields>1</input_format_skip_unknown_fields>
                  </default></profiles>
                  <quotas><default/></quotas>
                  <users><%s>
                    <password>%s</password>
                    <networks><ip>127.0.0.1</ip></networks>
                    <profile>default</profile>
                    <quota>default</quota>
                  </%3$s></users>
                </yandex>
                """
                        .formatted(port, folder, USER, PASSWORD));
        return new SeriesServer(folder, port, "clickhouse-server", "--config-file=conf.xml");
    }

    static SeriesServer victoriaMetrics(Path folder) throws Exception {
        int port = FreePorts.next();
        return new SeriesServer(
                folder,
                port,
                "victoria-metrics",
                "-httpListenAddr=127.0.0.1:" + port,
                "-storageDataPath=data",
                "-memory.allowedBytes=64MB");
    }

    void start() throws Exception {
        process = ServerProcess.start(folder, port, command);
        ConnectorBroker.await(
                () -> send("GET", "/ping", new byte[0]) != null, () -> command + " is not ready");
    }

    void kill() throws InterruptedException {
        process.kill();
    }

    String url() {
        return "http://127.0.0.1:" + port;
    }

    /** Runs a statement in InfluxDB, and returns its rows with times in nanoseconds. */
    JsonNode influxQl(String statement) throws Exception {
        String path = "/query?db=plant&epoch=ns&q=" + URLEncoder.encode(statement, UTF_8);
        JsonNode result = JSON.readTree(send("POST", path, new byte[0])).at("/results/0");
        assertThat(result.path("error").asText()).isEmpty();
        return result.at("/series/0/values");
    }

    /** Runs a statement in ClickHouse, and returns its rows. */
    JsonNode select(String statement) throws Exception {
        return JSON.readTree(execute(statement + " FORMAT JSONCompact")).path("data");
    }

    String execute(String statement) throws Exception {
        return send("POST", "/", statement.getBytes(UTF_8));
    }

    String send(String method, String path, byte[] body) throws IOException, InterruptedException {
        String login = Base64.getEncoder().encodeToString((USER + ":" + PASSWORD).getBytes(UTF_8));
        var response =
                client.send(
                        HttpRequest.newBuilder(URI.create(url() + path))
                                .header("authorization", "Basic " + login)
                                .method(method, BodyPublishers.ofByteArray(body))
                                .build(),
                        BodyHandlers.ofString());
        if (response.statusCode() / 100 != 2) {
            throw new IOException(response.statusCode() + ": " + response.body());
        }
        return response.body();
    }

    @Override
    public void close() throws InterruptedException {
        client.shutdownNow();
        process.kill();
    }
}
