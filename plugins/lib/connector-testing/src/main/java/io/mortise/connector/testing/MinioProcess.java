// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.connector.testing;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/**
 * Starts a real MinIO on loopback. Each folder in {@code objects/} of its directory is a bucket.
 */
public final class MinioProcess {
    /** The id and the secret of the access key. */
    public static final String KEY = "mortise-test";

    private MinioProcess() {}

    /** Its port is open before it serves, and a request that comes too early may hang. */
    public static ServerProcess start(Path data, int port)
            throws IOException, InterruptedException {
        ServerProcess launched =
                ServerProcess.start(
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
}
