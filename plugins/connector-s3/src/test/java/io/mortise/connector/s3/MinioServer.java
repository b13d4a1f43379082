// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.s3;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.connector.testing.MinioProcess;
import io.mortise.connector.testing.ServerProcess;
import io.mortise.lake.Clients;
import io.mortise.spi.connector.Settings;
import io.mortise.spi.testing.FreePorts;

import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.S3Object;

import java.io.ByteArrayInputStream;
import java.io.IOException;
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
    private static final String KEY = MinioProcess.KEY;

    private final Path data;
    private final int port;
    private final S3Client client;
    private ServerProcess process;

    public MinioServer() throws IOException, InterruptedException {
        data = Files.createTempDirectory("mortise-minio");
        port = FreePorts.next();
        process = MinioProcess.start(data, port);
        client = Clients.open(new Settings(settings()), Duration.ofSeconds(30), Integer.MAX_VALUE);
        client.createBucket(it -> it.bucket(BUCKET));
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

    public void stop() throws InterruptedException {
        process.kill();
    }

    public void startAgain() throws IOException, InterruptedException {
        process = MinioProcess.start(data, port);
    }

    @Override
    public void close() throws IOException, InterruptedException {
        client.close();
        process.close();
        ServerProcess.delete(data);
    }
}
