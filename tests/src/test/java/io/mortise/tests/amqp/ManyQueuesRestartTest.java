// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.amqp;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import com.rabbitmq.client.MessageProperties;

import io.mortise.tests.process.BrokerProcess;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.util.Base64;

/** A broker whose small heap is nearly full of queues starts again with all their messages. */
@Tag("deep")
@Tag("no-rerun")
class ManyQueuesRestartTest {
    private static final int QUEUES = 22_000;

    @Test
    @Timeout(900)
    void everyQueueHasItsMessageAfterAKill(@TempDir Path directory) throws Exception {
        try (var broker = new BrokerProcess(directory)) {
            broker.under("env", "MORTISE_JAVA_OPTS=-Xmx128m").start();
            var factory = new ConnectionFactory();
            factory.setHost("127.0.0.1");
            factory.setPort(broker.amqpPort());
            try (Connection connection = factory.newConnection()) {
                Channel channel = connection.createChannel();
                channel.confirmSelect();
                for (int i = 0; i < QUEUES; i++) {
                    channel.queueDeclare("q" + i, true, false, false, null);
                    channel.basicPublish(
                            "", "q" + i, MessageProperties.PERSISTENT_BASIC, new byte[1]);
                }
                channel.waitForConfirmsOrDie();
            }

            broker.kill();
            broker.launch();
            assertThat(firstExport(broker).path("queues").size()).isEqualTo(QUEUES);

            try (Connection connection = factory.newConnection()) {
                Channel channel = connection.createChannel();
                for (int i = 0; i < QUEUES; i++) {
                    assertThat(channel.messageCount("q" + i)).as("queue %d", i).isOne();
                }
            }
        }
    }

    /** Returns the first definitions that the management API exports while the broker starts. */
    private static JsonNode firstExport(BrokerProcess broker) throws Exception {
        String login = Base64.getEncoder().encodeToString("guest:guest".getBytes(UTF_8));
        URI uri = URI.create("http://127.0.0.1:" + broker.managementPort() + "/api/definitions");
        var request = HttpRequest.newBuilder(uri).header("Authorization", "Basic " + login).build();
        try (var http = HttpClient.newHttpClient()) {
            while (true) {
                try {
                    HttpResponse<String> response = http.send(request, BodyHandlers.ofString());
                    if (response.statusCode() != 503) {
                        return new ObjectMapper().readTree(response.body());
                    }
                } catch (IOException notListening) {
                    assertThat(ProcessHandle.of(broker.pid())).as(broker::log).isPresent();
                }
                Thread.sleep(100);
            }
        }
    }
}
