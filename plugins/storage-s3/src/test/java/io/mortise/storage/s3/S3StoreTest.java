// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.storage.s3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mortise.connector.testing.MinioProcess;
import io.mortise.connector.testing.S3FaultProxy;
import io.mortise.connector.testing.ServerProcess;
import io.mortise.spi.objects.ObjectStore;
import io.mortise.spi.testing.Await;
import io.mortise.spi.testing.FreePorts;
import io.mortise.spi.testing.tck.ObjectStoreTck;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import software.amazon.awssdk.services.s3.model.LifecycleRule;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/** Runs the kit against MinIO, and the cases that S3's documentation describes through a proxy. */
@Tag("system")
class S3StoreTest extends ObjectStoreTck {
    @TempDir private static Path data;
    private static int port;
    private static ServerProcess minio;

    @BeforeAll
    static void start() throws Exception {
        Files.createDirectories(data.resolve("objects/cold"));
        port = FreePorts.next();
        minio = MinioProcess.start(data, port);
    }

    @AfterAll
    static void stop() throws InterruptedException {
        minio.kill();
    }

    @Override
    protected ObjectStore open() {
        return open(Map.of());
    }

    /** An empty value removes a setting. */
    static ObjectStore open(Map<String, String> changes) {
        var settings =
                new HashMap<>(
                        Map.of(
                                "endpoint",
                                "http://127.0.0.1:" + port,
                                "region",
                                "us-east-1",
                                "bucket",
                                "cold",
                                "prefix",
                                "/plant 7+ü/",
                                "credentials",
                                "keys",
                                "accessKeyId",
                                MinioProcess.KEY,
                                "secretAccessKey",
                                MinioProcess.KEY,
                                "addressing",
                                "auto",
                                "checksum",
                                "auto",
                                "timeoutSeconds",
                                "60"));
        settings.putAll(changes);
        settings.values().removeIf(String::isEmpty);
        return new S3StoreProvider().open(context(settings));
    }

    @Override
    protected ObjectStore openUnavailable() {
        return open(Map.of("bucket", "missing"));
    }

    @Test
    void namesTheWrongSetting() throws IOException {
        assertFails("bucket", "missing", "the bucket does not exist");
        assertFails("accessKeyId", "wrong", "check accessKeyId");
        assertFails("secretAccessKey", "wrong", "check secretAccessKey");
        assertFails("endpoint", "http://127.0.0.1:" + FreePorts.next(), "check endpoint");
        assertThatThrownBy(() -> open(Map.of("accessKeyId", "")))
                .hasMessage("accessKeyId is missing");
    }

    private static void assertFails(String setting, String value, String message)
            throws IOException {
        try (ObjectStore store = open(Map.of(setting, value))) {
            assertThatThrownBy(() -> keys(store, "a/")).hasMessageContaining(message);
        }
    }

    @Test
    void retriesAfterSlowDownAndLostAnswers() throws IOException {
        try (var proxy = new S3FaultProxy(port);
                ObjectStore store = open(Map.of("endpoint", proxy.endpoint()))) {
            proxy.failEvery(2);
            for (int i = 0; i < 4; i++) {
                store.put("retried/" + i, ByteBuffer.allocate(50_000));
            }
            for (int i = 0; i < 4; i++) {
                assertThat(store.read("retried/" + i, 0, 60_000)).hasSize(50_000);
            }
            for (int i = 0; i < 4; i++) {
                store.delete(List.of("retried/" + i));
            }
            assertThat(keys(store, "retried/")).isEmpty();
            assertThat(proxy.requests()).hasSizeGreaterThan(10);
        }
    }

    @ParameterizedTest
    @CsvSource({"auto, x-amz-sdk-checksum-algorithm", "md5, Content-MD5"})
    void anUploadThatChangesOnItsWayIsRepeated(String checksum, String header) throws IOException {
        try (var proxy = new S3FaultProxy(port);
                ObjectStore store =
                        open(Map.of("endpoint", proxy.endpoint(), "checksum", checksum))) {
            store.put(checksum + "/first", ByteBuffer.allocate(1));
            proxy.requests().clear();
            proxy.changeBodies(2);
            store.put(checksum + "/a", ByteBuffer.allocate(50_000));
            assertThat(proxy.requests())
                    .hasSize(3)
                    .allMatch(
                            it ->
                                    it.contains(header + ":")
                                            && it.contains("UNSIGNED-PAYLOAD")
                                                    == checksum.equals("auto"));
            assertThat(store.read(checksum + "/a", 0, 60_000)).isEqualTo(new byte[50_000]);

            proxy.changeBodies(Integer.MAX_VALUE);
            assertThatThrownBy(() -> store.put(checksum + "/b", ByteBuffer.allocate(50_000)))
                    .isInstanceOf(IOException.class);
            assertThat(keys(store, checksum + "/")).doesNotContain(checksum + "/b");
        }
    }

    @ParameterizedTest
    @CsvSource({
        "200, Ignored, false",
        "200, Ignored, true",
        "400, InvalidArgument, false",
        "403, SignatureDoesNotMatch, false",
        "501, NotImplemented, false",
        "501, NotImplemented, true"
    })
    void usesMd5IfTheServerIgnoresOrRefusesTheCrc(int status, String code, boolean verifiedAtFirst)
            throws IOException {
        try (var proxy = new S3FaultProxy(port);
                ObjectStore store = open(Map.of("endpoint", proxy.endpoint()))) {
            if (verifiedAtFirst) {
                store.put("fallback/first", ByteBuffer.allocate(1));
            }
            proxy.answerIf(
                    "x-amz-checksum-",
                    status,
                    status == 200 ? "" : "<Error><Code>" + code + "</Code></Error>");
            String key = "fallback/" + status + verifiedAtFirst;
            store.put(key, ByteBuffer.allocate(1));
            assertThat(store.read(key, 0, 9)).hasSize(1);
            proxy.requests().clear();
            store.put(key, ByteBuffer.allocate(1));
            assertThat(proxy.requests()).singleElement().asString().contains("Content-MD5:");
        }
    }

    @Test
    void uploadsToABucketWithADefaultRetention() throws IOException {
        try (var store = (S3Store) open(Map.of("bucket", "locked"))) {
            store.client().createBucket(it -> it.bucket("locked").objectLockEnabledForBucket(true));
            store.client()
                    .putObjectLockConfiguration(
                            it ->
                                    it.bucket("locked")
                                            .objectLockConfiguration(
                                                    lock ->
                                                            lock.objectLockEnabled("Enabled")
                                                                    .rule(
                                                                            rule ->
                                                                                    rule
                                                                                            .defaultRetention(
                                                                                                    kept ->
                                                                                                            kept.mode(
                                                                                                                            "GOVERNANCE")
                                                                                                                    .days(
                                                                                                                            1)))));
            store.put("a", ByteBuffer.allocate(1));
            assertThat(store.read("a", 0, 9)).hasSize(1);
        }
    }

    @Test
    void retriesAListingThatIsCutOff() throws IOException {
        try (var proxy = new S3FaultProxy(port);
                ObjectStore store = open(Map.of("endpoint", proxy.endpoint()))) {
            // With this many keys, half of the response ends inside its body.
            List<String> stored = IntStream.range(0, 10).mapToObj(i -> "cut/" + i).toList();
            for (String key : stored) {
                store.put(key, ByteBuffer.allocate(1));
            }
            proxy.failEvery(2);
            for (int i = 0; i < 4; i++) {
                assertThat(keys(store, "cut/")).containsExactlyElementsOf(stored);
            }
        }
    }

    @Test
    void aPartialDeletionAndAForeignPageAreFailures() throws IOException {
        try (var proxy = new S3FaultProxy(port);
                ObjectStore store = open(Map.of("endpoint", proxy.endpoint()))) {
            proxy.answer(
                    200,
                    "<DeleteResult><Error><Key>a/2</Key><Code>AccessDenied</Code></Error></DeleteResult>");
            assertThatThrownBy(() -> store.delete(List.of("a/1", "a/2")))
                    .hasMessageContainingAll("a/2", "AccessDenied");
            proxy.answer(200, "<html>Welcome</html>");
            assertThatThrownBy(() -> keys(store, "a/")).hasMessageContaining("check endpoint");
            assertThatThrownBy(() -> store.read("a/1", 0, 100))
                    .hasMessageContaining("not the requested range");
            assertThatThrownBy(() -> store.put("a/1", ByteBuffer.allocate(1)))
                    .hasMessageContaining("has not confirmed");
        }
    }

    @Test
    void renewsTheCredentialsOfARole() throws IOException {
        String property = "aws.containerCredentialsFullUri";
        System.setProperty("aws.disableEc2Metadata", "true");
        try (var agent = new S3FaultProxy(port);
                var proxy = new S3FaultProxy(port)) {
            System.setProperty(property, agent.endpoint() + "/credentials");
            proxy.answer(
                    200, "<ListBucketResult><IsTruncated>false</IsTruncated></ListBucketResult>");
            try (ObjectStore store =
                    open(
                            Map.of(
                                    "endpoint",
                                    proxy.endpoint(),
                                    "credentials",
                                    "role",
                                    "accessKeyId",
                                    "",
                                    "secretAccessKey",
                                    ""))) {
                for (String id : List.of("first", "second")) {
                    agent.answer(
                            200,
                            "{'AccessKeyId': '%s', 'SecretAccessKey': 's', 'Token': 't', 'Expiration': '%s'}"
                                    .replace('\'', '"')
                                    .formatted(id, Instant.now().plusSeconds(30)));
                    Await.until(
                            "a request with the " + id + " key",
                            () -> {
                                assertThatCode(() -> keys(store, "a/")).doesNotThrowAnyException();
                                return proxy.requests().remove().contains("Credential=" + id);
                            });
                }
            }
        } finally {
            System.clearProperty(property);
        }
    }

    @Test
    void warnsOfVersioningAndOfRulesThatDeleteObjects() {
        try (var store = (S3Store) open(Map.of("bucket", "ruled", "prefix", "p"))) {
            store.client().createBucket(it -> it.bucket("ruled"));
            assertThat(store.warnings()).isEmpty();
            store.client()
                    .putBucketVersioning(
                            it ->
                                    it.bucket("ruled")
                                            .versioningConfiguration(
                                                    versions -> versions.status("Enabled")));
            store.client()
                    .putBucketLifecycleConfiguration(
                            it ->
                                    it.bucket("ruled")
                                            .lifecycleConfiguration(
                                                    all ->
                                                            all.rules(
                                                                    expiry("p/"),
                                                                    expiry("other/"))));
            assertThat(store.warnings())
                    .satisfiesExactly(
                            it -> assertThat(it).contains("rule 'p/'"),
                            it -> assertThat(it).contains("is versioned"));
        }
    }

    private static LifecycleRule expiry(String prefix) {
        return LifecycleRule.builder()
                .id(prefix)
                .status("Enabled")
                .filter(it -> it.prefix(prefix))
                .expiration(it -> it.days(30))
                .build();
    }
}
