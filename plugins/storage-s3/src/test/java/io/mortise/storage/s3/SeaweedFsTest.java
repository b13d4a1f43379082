// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.storage.s3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.util.Objects.requireNonNull;

import io.mortise.connector.testing.MinioProcess;
import io.mortise.connector.testing.ServerProcess;
import io.mortise.connector.testing.TestTools;
import io.mortise.spi.objects.ObjectStore;
import io.mortise.spi.testing.FreePorts;
import io.mortise.spi.testing.tck.ObjectStoreTck;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.model.S3Exception;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Runs the kit against SeaweedFS, over HTTPS. */
@Tag("system")
class SeaweedFsTest extends ObjectStoreTck {
    private static final List<String> SERVICES = List.of("s3", "master", "volume", "filer");

    @TempDir private static Path data;
    private static int port;
    private static ServerProcess server;

    @BeforeAll
    static void start() throws Exception {
        var openssl =
                new ProcessBuilder(
                        ("openssl req -x509 -newkey rsa:2048 -nodes -keyout key.pem -out cert.pem"
                                        + " -subj /CN=store -addext subjectAltName=IP:127.0.0.1")
                                .split(" "));
        assertThat(
                        openssl.directory(data.toFile())
                                .redirectError(ProcessBuilder.Redirect.DISCARD)
                                .start()
                                .waitFor())
                .isZero();
        Files.writeString(
                data.resolve("s3.json"),
                """
                {"identities": [{"name": "test", "actions": ["Admin"], "credentials": [{"accessKey": "%1$s", "secretKey": "%1$s"}]}]}
                """
                        .formatted(MinioProcess.KEY));
        var command =
                new ArrayList<>(
                        List.of(
                                TestTools.program("weed", "seaweedfs").toString(),
                                "server",
                                "-dir=" + data,
                                "-ip=127.0.0.1",
                                "-master.peers=none",
                                "-master.telemetry=false",
                                "-master.volumeSizeLimitMB=64",
                                "-volume.max=32",
                                "-s3",
                                "-s3.config=s3.json",
                                "-s3.cert.file=cert.pem",
                                "-s3.key.file=key.pem",
                                "-s3.port.iceberg=0"));
        port = FreePorts.range(2 * SERVICES.size());
        for (int i = 0; i < SERVICES.size(); i++) {
            command.add("-" + SERVICES.get(i) + ".port=" + (port + 2 * i));
            command.add("-" + SERVICES.get(i) + ".port.grpc=" + (port + 2 * i + 1));
        }
        server = ServerProcess.start(data, port, command);
        try (S3Store store = open("cold", "auto")) {
            store.client().createBucket(it -> it.bucket("cold"));
        }
    }

    @AfterAll
    static void stop() throws InterruptedException {
        server.kill();
    }

    private static S3Store open(String bucket, String checksum) throws IOException {
        return (S3Store)
                S3StoreTest.open(
                        Map.of(
                                "endpoint",
                                "https://127.0.0.1:" + port,
                                "caCertificate",
                                Files.readString(data.resolve("cert.pem")),
                                "bucket",
                                bucket,
                                "checksum",
                                checksum));
    }

    @Override
    protected ObjectStore open() throws IOException {
        return open("cold", "auto");
    }

    /** SeaweedFS creates a missing bucket at the first upload, so this client lacks its server. */
    @Override
    protected ObjectStore openUnavailable() {
        return S3StoreTest.open(Map.of("endpoint", "https://127.0.0.1:" + FreePorts.next()));
    }

    @ParameterizedTest
    @ValueSource(strings = {"auto", "md5"})
    void theServerRefusesABodyThatDoesNotMatchTheChosenChecksum(String checksum)
            throws IOException {
        try (S3Store store = open("cold", checksum)) {
            store.put(checksum + "/intact", ByteBuffer.allocate(50_000));
            UploadChecksum chosen = requireNonNull(store.checksum().get());
            byte[] changed = new byte[50_000];
            changed[7] = 1;
            assertThatThrownBy(
                            () ->
                                    store.client()
                                            .putObject(
                                                    it ->
                                                            chosen.addTo(
                                                                    it.bucket("cold")
                                                                            .key(
                                                                                    store.folder()
                                                                                            + checksum
                                                                                            + "/changed"),
                                                                    ByteBuffer.allocate(50_000)),
                                                    RequestBody.fromBytes(changed)))
                    .isInstanceOfSatisfying(
                            S3Exception.class,
                            it ->
                                    assertThat(it.awsErrorDetails().errorCode())
                                            .isEqualTo("BadDigest"));
            assertThat(keys(store, checksum + "/")).containsExactly(checksum + "/intact");
        }
    }
}
