// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.s3;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.connector.testing.ConnectorBroker;
import io.mortise.connector.testing.ServerProcess;
import io.mortise.connector.testing.TestTools;
import io.mortise.spi.connector.Settings;
import io.mortise.spi.testing.FreePorts;

import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.S3Object;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.zip.GZIPInputStream;

/** A real MinIO on loopback with a bucket. */
public final class MinioServer implements AutoCloseable {
    static final String BUCKET = "records";
    private static final String KEY = "mortise-test";

    private final Path data;
    private final int port;
    private final S3Client client;
    private ServerProcess process;

    public MinioServer() throws IOException, InterruptedException {
        data = Files.createTempDirectory("mortise-minio");
        port = FreePorts.next();
        process = started();
        client = Clients.open(new Settings(settings()), Duration.ofSeconds(30), Integer.MAX_VALUE);
        client.createBucket(it -> it.bucket(BUCKET));
    }

    /** Its port is open before it serves, and a request that comes too early may hang. */
    private ServerProcess started() throws IOException, InterruptedException {
        ServerProcess launched = launch();
        var health =
                HttpRequest.newBuilder(
                                URI.create("http://127.0.0.1:" + port + "/minio/health/cluster"))
                        .timeout(Duration.ofSeconds(5))
                        .build();
        try (var http = HttpClient.newHttpClient()) {
            ConnectorBroker.await(
                    () ->
                            http.send(health, HttpResponse.BodyHandlers.discarding()).statusCode()
                                    == 200,
                    () -> "MinIO does not get ready");
        } catch (AssertionError late) {
            launched.kill();
            throw late;
        }
        return launched;
    }

    private ServerProcess launch() throws IOException, InterruptedException {
        return ServerProcess.start(
                data,
                port,
                List.of(
                        "env",
                        "MINIO_ROOT_USER=" + KEY,
                        "MINIO_ROOT_PASSWORD=" + KEY,
                        "MINIO_BROWSER=off",
                        "MINIO_UPDATE=off",
                        TestTools.program("minio", "minio-server").toString(),
                        "server",
                        "--quiet",
                        "--address",
                        "127.0.0.1:" + port,
                        data.resolve("objects").toString()));
    }

    /** What a user writes to reach it. */
    public Map<String, String> settings() {
        return Map.of(
                "endpoint",
                "http://127.0.0.1:" + port,
                "region",
                "us-east-1",
                "bucket",
                BUCKET,
                "access.key.id",
                KEY,
                "secret.access.key",
                KEY);
    }

    S3Client client() {
        return client;
    }

    /** The objects below a prefix, by name, decompressed. */
    Map<String, String> objects(String prefix) throws IOException {
        var found = new TreeMap<String, String>();
        for (S3Object object :
                client.listObjectsV2Paginator(it -> it.bucket(BUCKET).prefix(prefix)).contents()) {
            byte[] bytes =
                    client.getObjectAsBytes(it -> it.bucket(BUCKET).key(object.key()))
                            .asByteArray();
            if (object.key().endsWith(".gz")) {
                try (var plain = new GZIPInputStream(new ByteArrayInputStream(bytes))) {
                    bytes = plain.readAllBytes();
                }
            }
            found.put(object.key(), new String(bytes, UTF_8));
        }
        return found;
    }

    /** Downloads the objects below a prefix. */
    public List<byte[]> download(String prefix) {
        return client
                .listObjectsV2Paginator(it -> it.bucket(BUCKET).prefix(prefix))
                .contents()
                .stream()
                .map(
                        object ->
                                client.getObjectAsBytes(it -> it.bucket(BUCKET).key(object.key()))
                                        .asByteArray())
                .toList();
    }

    void stop() throws InterruptedException {
        process.kill();
    }

    void startAgain() throws IOException, InterruptedException {
        process = started();
    }

    @Override
    public void close() throws IOException, InterruptedException {
        client.close();
        process.close();
        ServerProcess.delete(data);
    }
}
