// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.tests.process;

import io.mortise.connector.testing.MinioProcess;
import io.mortise.connector.testing.S3FaultProxy;
import io.mortise.connector.testing.ServerProcess;
import io.mortise.spi.testing.Await;
import io.mortise.spi.testing.FreePorts;

import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.serialization.StringSerializer;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;

/**
 * A broker process whose topics are tiered to MinIO, through a proxy that adds 100 ms and faults.
 */
final class TieredBroker implements AutoCloseable {
    final BrokerProcess process;
    final S3FaultProxy proxy;
    final AdminClient api;
    private final ServerProcess minio;

    TieredBroker(Path folder, int cycleSeconds) throws IOException, InterruptedException {
        this(BrokerProcess.distribution(), folder, cycleSeconds, "");
    }

    /** Prepares the broker of a distribution, with the settings of one more plugin. */
    TieredBroker(Path home, Path folder, int cycleSeconds, String plugin)
            throws IOException, InterruptedException {
        Files.createDirectories(folder.resolve("minio/objects/cold"));
        int port = FreePorts.next();
        proxy = new S3FaultProxy(port);
        proxy.delay(100);
        proxy.failEvery(17);
        process =
                new BrokerProcess(
                        home,
                        Files.createDirectory(folder.resolve("broker")),
                        """
                        logs: {retentionCheckSeconds: 1}
                        topics: {defaults: {partitions: 1, remote.storage.enable: true, local.retention.ms: 0, segment.ms: 1}}
                        remoteStorage: {store: s3, cycleSeconds: %d}
                        plugins:
                          storage-s3: {endpoint: '%s', bucket: cold, accessKeyId: %s, secretAccessKey: %3$s}
                          %4$s
                        """
                                .formatted(
                                        cycleSeconds, proxy.endpoint(), MinioProcess.KEY, plugin));
        api = new AdminClient(process);
        minio = MinioProcess.start(folder.resolve("minio"), port);
    }

    void awaitCold(String topic) {
        try {
            Await.until(
                    "the end of the local records of " + topic,
                    () ->
                            api.call("GET", "/topics/" + topic)
                                    .path("partitionDetails")
                                    .valueStream()
                                    .allMatch(
                                            it ->
                                                    it.path("localStartOffset")
                                                            .equals(it.path("highWatermark"))));
        } catch (AssertionError late) {
            throw new AssertionError(api.call("GET", "/remote") + "\n" + process.log(), late);
        }
    }

    KafkaProducer<String, String> producer(Map<String, ?> settings) {
        Map<String, Object> all = new HashMap<>(settings);
        all.put("bootstrap.servers", process.bootstrap());
        return new KafkaProducer<>(all, new StringSerializer(), new StringSerializer());
    }

    @Override
    public void close() throws IOException, InterruptedException {
        try (proxy) {
            process.close();
        } finally {
            minio.kill();
        }
    }
}
