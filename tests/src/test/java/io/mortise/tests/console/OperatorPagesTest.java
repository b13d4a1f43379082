// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.console;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.GetResponse;
import com.sun.net.httpserver.HttpServer;

import io.mortise.connector.testing.ConnectorArchive;
import io.mortise.spi.testing.FreePorts;
import io.mortise.tests.process.AdminClient;
import io.mortise.tests.process.BrokerProcess;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;

/** Tests the console's consumers, routing, decoding, queries and node details. */
@Tag("system")
@Timeout(300)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class OperatorPagesTest {
    /** The descriptor set of {@code message M { optional string city = 1; }}. */
    private static final String DESCRIPTORS = "0a160a016d22110a014d120c0a0463697479180120012809";

    private static final String STRING_SCHEMA = "{\"schema\": \"\\\"string\\\"\"}";

    private BrokerProcess broker;
    private RealClients clients;
    private AdminClient api;
    private Browser browser;

    @BeforeAll
    void start(@TempDir Path folder, @TempDir Path store) throws Exception {
        String config =
                """
                  nats: {port: %s}
                remoteStorage: {store: directory}
                plugins:
                  storage-directory: {path: "%s"}
                """
                        .formatted(FreePorts.next(), store);
        broker =
                new BrokerProcess(folder, config)
                        .under("env", "MORTISE_JAVA_OPTS=-XX:TieredStopAtLevel=1");
        browser = new Browser(broker);
        clients = new RealClients(broker);
        api = new AdminClient(broker);
        broker.start();
        browser.step("logInByLink", Browser.token(broker.command("console")));
    }

    @AfterAll
    void stop() throws Exception {
        try (var _ = broker;
                var _ = browser) {
            clients.close();
        }
    }

    @Test
    void namesAStalledConsumer() throws Exception {
        Channel stuck = clients.amqp("<b>packer</b>");
        stuck.queueDeclare("parcels", true, false, false, null);
        stuck.basicQos(3);
        stuck.basicConsume("parcels", false, "stuck", (_, _) -> {}, _ -> {});
        Channel working = clients.amqp("courier");
        working.basicQos(1);
        working.basicConsume(
                "parcels",
                false,
                (_, it) -> working.basicAck(it.getEnvelope().getDeliveryTag(), false),
                _ -> {});
        for (int i = 0; i < 20; i++) {
            working.basicPublish("", "parcels", null, new byte[1]);
        }
        browser.step("stalledConsumer", "parcels", "<b>packer</b>", "courier");
    }

    @Test
    void declaresBindsAndDeletesAQueue() throws Exception {
        String queue = "$jobs/<i>";
        browser.step("declareAndBind", queue);
        Channel channel = clients.amqp("checker");
        GetResponse got = channel.basicGet(queue, true);
        assertThat(new String(got.getBody(), UTF_8)).isEqualTo("confidential");
        assertThat(got.getProps().getHeaders()).containsEntry("size", 7L);
        assertThat(got.getProps().getDeliveryMode()).isEqualTo(2);
        assertThat(api.call("GET", "/audit").toString())
                .contains("/exchanges/work/publish")
                .doesNotContain("confidential");

        browser.step("removeRouting");
        assertThat(channel.messageCount(queue)).isOne();
        browser.step("deleteQueue", queue);
        assertThat(api.call("GET", "/queues?search=jobs").path("queues")).isEmpty();
    }

    @Test
    void decodesAvroAndProtobufAndFiltersOnFields() throws Exception {
        // Oslo with 2^53 + 1, Rome with 2^53, and a value that is cut off.
        for (String hex :
                List.of("084f736c6f8280808080808020", "08526f6d658080808080808020", "ff")) {
            api.call("POST", "/messages", Map.of("topic", "trips", "valueBase64", base64(hex)));
        }
        browser.step("readAvro");
        api.call(
                "POST",
                "/messages",
                Map.of("topic", "stops", "valueBase64", base64("0a044f736c6f")));
        browser.step("readProtobuf", base64(DESCRIPTORS));
    }

    @Test
    void decodesWithARegistryAndDoesNotKeepItsPassword() throws Exception {
        HttpServer registry =
                HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);
        registry.createContext(
                "/schemas/ids/7",
                exchange -> {
                    try (exchange) {
                        exchange.sendResponseHeaders(200, 0);
                        exchange.getResponseBody().write(STRING_SCHEMA.getBytes(UTF_8));
                    }
                });
        registry.start();
        try {
            api.call(
                    "POST",
                    "/messages",
                    Map.of("topic", "cities", "valueBase64", base64("0000000007084f736c6f")));
            browser.step(
                    "readWithRegistry",
                    "http://127.0.0.1:" + registry.getAddress().getPort(),
                    "sesame");
            assertThat(api.call("GET", "/audit").toString()).doesNotContain("sesame");
        } finally {
            registry.stop(0);
        }
    }

    @Test
    void installsSqlAndCountsResults() throws Exception {
        for (String value : List.of("1", "5", "2")) {
            api.call("POST", "/messages", Map.of("topic", "numbers", "value", value));
        }
        browser.step("queryFromTheMenu");
    }

    @Test
    void installsADriverAfterShowingItsLicence(@TempDir Path empty) throws Exception {
        browser.step("installDriver", empty.toString(), ConnectorArchive.catalogJars().toString());
    }

    @Test
    void showsTheNodeAndAQuotaAsEntered() throws Exception {
        api.call("PUT", "/tenants/team");
        browser.step("nodeAndQuota");
    }

    @Test
    void showsTheSubjectsOfATopic() throws Exception {
        api.call("POST", "/plugins?id=protocol-nats");
        api.call("POST", "/topics", Map.of("name", "shop.orders"));
        browser.step("natsSubjects", "shop.orders", "shop%2Eorders.>");
    }

    private static String base64(String hex) {
        return Base64.getEncoder().encodeToString(HexFormat.of().parseHex(hex));
    }
}
