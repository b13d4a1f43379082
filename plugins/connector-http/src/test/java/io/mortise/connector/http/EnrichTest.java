// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.http;

import static io.mortise.connector.http.ModelServer.reply;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;

import io.mortise.connector.http.enrich.EnrichProcessor;
import io.mortise.connector.testing.CommittedRecords;
import io.mortise.connector.testing.ConnectorBroker;
import io.mortise.spi.RefusedException;
import io.mortise.spi.connector.PartialWriteException;
import io.mortise.spi.connector.ProcessorConnector;
import io.mortise.spi.connector.RetriableException;
import io.mortise.spi.connector.SettingFault;
import io.mortise.spi.connector.Settings;
import io.mortise.spi.connector.SinkTask.RejectedRecord;
import io.mortise.spi.testing.connector.ProcessorConnectorTck;
import io.mortise.spi.testing.connector.ProcessorHarness;

import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

class EnrichTest extends ProcessorConnectorTck {
    private final Map<String, String> settings = new HashMap<>();
    private ModelServer server;

    @BeforeEach
    void start() throws IOException {
        server = new ModelServer();
        settings.put("url", server.url());
        settings.put("output.topic", "out");
    }

    @AfterEach
    void stop() {
        server.close();
    }

    @Override
    protected ProcessorConnector connector() {
        return new EnrichProcessor();
    }

    @Override
    protected Map<String, String> settings() {
        return settings;
    }

    @Override
    protected byte[] unfit() {
        return "{".getBytes(UTF_8);
    }

    @Override
    protected boolean hasExternalSystem() {
        return true;
    }

    @Override
    protected void away() {
        server.model = (exchange, _) -> reply(exchange, 503, "loading");
    }

    @Override
    protected void back() {
        server.model = ModelServer.ECHO;
    }

    private ProcessorHarness started() throws Exception {
        var harness = new ProcessorHarness(connector(), "c", settings, "in");
        harness.start();
        return harness;
    }

    private static void process(ProcessorHarness harness, List<String> values) throws Exception {
        harness.put(
                IntStream.range(0, values.size())
                        .mapToObj(it -> harness.record(it, "k", values.get(it).getBytes(UTF_8)))
                        .toList());
        harness.commit(true);
    }

    private List<String> results(List<String> values) throws Exception {
        try (var harness = started()) {
            process(harness, values);
            return harness.values();
        }
    }

    private static List<String> numbers(int count) {
        return IntStream.range(0, count).mapToObj(Integer::toString).toList();
    }

    private static String json(String text) {
        return text.replace('\'', '"');
    }

    /** Takes the request and response settings from the manual's example that contains a text. */
    private void useExample(String text) throws IOException {
        String page = Files.readString(Path.of("../../docs/connectors/inference.md"));
        String example =
                Stream.of(page.split("```"))
                        .filter(it -> it.contains(text))
                        .findFirst()
                        .orElseThrow();
        Pattern.compile("(?m)^(re[a-z.]+): '?(.*?)'?$")
                .matcher(example)
                .results()
                .forEach(it -> settings.put(it.group(1), it.group(2)));
    }

    @Test
    void documentedEmbeddingsExample() throws Exception {
        useExample("/v1/embeddings");
        String response =
                "{'object':'list','model':'small','data':[{'object':'embedding','index':0,"
                    + "'embedding':[0.10,-0.0,1e-7]}],'usage':{'prompt_tokens':1,'total_tokens':1}}";
        server.model = (exchange, _) -> reply(exchange, 200, json(response));
        assertThat(results(List.of(json("{'text':'good','price':1.50}"))))
                .containsExactly(json("{'text':'good','price':1.50,'embedding':[0.10,-0.0,1e-7]}"));
        assertThat(server.requests.remove().body())
                .isEqualTo(json("{'model': 'small', 'input': 'good'}"));
    }

    @Test
    void documentedKserveExample() throws Exception {
        useExample("/v2/models/");
        String response =
                "{'model_name':'wear','id':'1','outputs':"
                        + "[{'name':'y','shape':[1],'datatype':'FP32','data':[0.93]}]}";
        server.model = (exchange, _) -> reply(exchange, 200, json(response));
        assertThat(results(List.of(json("{'celsius':71.5,'rpm':900}"))))
                .containsExactly(json("{'celsius':71.5,'rpm':900,'wear':0.93}"));
        assertThat(server.requests.remove().body())
                .isEqualTo(
                        json(
                                "{'inputs': [{'name': 'x', 'shape': [1, 2], 'datatype': 'FP32',"
                                        + " 'data': [71.5, 900]}]}"));
    }

    @Test
    void placeholdersAreEscaped() throws Exception {
        settings.put(
                "request.template",
                json("['say \\'${text}', ${text}, ${base64}, '${topic}/${key}']"));
        assertThat(results(List.of("\",\n")))
                .containsExactly(json("['say \\'\\',\\n','\\',\\n','IiwK','in/k']"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"${vaule}", "${key.a}", "{\"a\": ${value}", "{${key}: 1}"})
    void refusesAnInvalidTemplate(String template) {
        settings.putAll(
                Map.of(
                        "request.template",
                        template,
                        "requests.max",
                        "65",
                        "response.max.bytes",
                        "1048576"));
        assertThat(connector().validate(new Settings(settings)))
                .map(SettingFault::setting)
                .containsExactly("request.template", "requests.max");
    }

    @Test
    void keepsOrderWithAllRequestsInFlight() throws Exception {
        settings.put("requests.max", "64");
        var others = new CountDownLatch(63);
        var whileFirstWaited = new AtomicInteger();
        server.model =
                (exchange, body) -> {
                    if (body.equals("0")) {
                        others.await();
                        whileFirstWaited.set(server.requests.size());
                    }
                    reply(exchange, 200, body);
                    others.countDown();
                };
        assertThat(results(numbers(200))).isEqualTo(numbers(200));
        assertThat(whileFirstWaited).hasValue(64);
    }

    @Test
    void keepsEarlierResultsAndWaitsForRetryAfter() throws Exception {
        server.model =
                (exchange, body) -> {
                    exchange.getResponseHeaders().add("Retry-After", "3000");
                    reply(exchange, body.equals("2") ? 429 : 200, body);
                };
        try (var harness = started()) {
            assertThatThrownBy(() -> process(harness, numbers(5)))
                    .isInstanceOfSatisfying(
                            PartialWriteException.class,
                            it -> assertThat(it.firstUnwritten().offset()).isEqualTo(2));
            harness.commit(false);
            assertThat(harness.values()).isEqualTo(numbers(2));
            assertThatThrownBy(harness::retry)
                    .isInstanceOf(RetriableException.class)
                    .hasMessageContaining("asked to wait");
        }
    }

    @Test
    void brokenResponseIsRetriedEvenIfItsStartIsJson() {
        server.model =
                (exchange, _) -> {
                    exchange.sendResponseHeaders(200, 5);
                    exchange.getResponseBody().write('1');
                    exchange.getResponseBody().flush();
                    throw new IOException("closes the connection");
                };
        assertThatThrownBy(() -> results(numbers(1))).isInstanceOf(RetriableException.class);
    }

    @Test
    void silentServerIsRetried() {
        settings.put("timeout.ms", "100");
        server.model = (_, _) -> new CountDownLatch(1).await();
        assertThatThrownBy(() -> results(numbers(3)))
                .isInstanceOf(PartialWriteException.class)
                .hasMessageContaining("no answer");
    }

    @Test
    void wrongCredentialsFailEvenATolerantTask() {
        settings.put("errors.tolerance", "all");
        server.model = (exchange, _) -> reply(exchange, 401, "no");
        assertThatThrownBy(() -> results(numbers(1)))
                .isInstanceOf(RefusedException.class)
                .hasMessageContaining("401");
    }

    @Test
    void unusableResponsesRejectTheirRecords() throws Exception {
        settings.putAll(
                Map.of(
                        "errors.tolerance",
                        "all",
                        "response.max.bytes",
                        "100",
                        "response.path",
                        "0"));
        List<String> responses = List.of("bad shape", "1".repeat(500_000), "<html>", "[]", "[7]");
        server.model =
                (exchange, body) ->
                        reply(
                                exchange,
                                body.equals("0") ? 400 : 200,
                                responses.get(Integer.parseInt(body)));
        try (var harness = started()) {
            process(harness, numbers(5));
            assertThat(harness.values()).containsExactly("7");
            assertThat(harness.rejected())
                    .map(RejectedRecord::why)
                    .containsExactly(
                            "the server answers 400: bad shape",
                            "the response exceeds response.max.bytes, which is 100",
                            "the response is not valid JSON",
                            "the response has no field 0");
        }
    }

    private void enrichBacklog(ConnectorBroker broker, List<String> values) throws IOException {
        broker.topic("in", 1);
        broker.topic("out", 1);
        Map<String, Object> config = Map.of("bootstrap.servers", broker.bootstrap());
        try (var producer =
                new KafkaProducer<>(config, new StringSerializer(), new StringSerializer())) {
            values.stream()
                    .map(it -> new ProducerRecord<String, String>("in", it))
                    .forEach(producer::send);
        }
        settings.put("type", "enrich");
        broker.connector(
                "c", "connector-http", "in", new ObjectMapper().writeValueAsString(settings));
    }

    @Test
    void storesEachResultOnceDespiteRateLimits(@TempDir Path data) throws Exception {
        Set<String> limited = ConcurrentHashMap.newKeySet();
        server.model =
                (exchange, body) ->
                        reply(exchange, body.endsWith("17") && limited.add(body) ? 429 : 200, body);
        try (var broker = ConnectorBroker.start(data, "connector-http")) {
            enrichBacklog(broker, numbers(150));
            assertThat(broker.read("out", 150)).map(ConsumerRecord::value).isEqualTo(numbers(150));
            JsonNode trial =
                    broker.request(
                            "POST", "/connectors/c/try", json("{'sample': {'value': '-1'}}"));
            assertThat(trial.findValuesAsText("content")).containsExactly("-1");
            assertThat(server.requests).hasSizeGreaterThan(150);
            assertThat(server.requests.stream().map(ModelServer.Request::idempotencyKey).distinct())
                    .hasSize(150);
        }
    }

    @Test
    void publishersAreAcknowledgedWhileTheModelIsSilent(@TempDir Path data) throws Exception {
        var answer = new CountDownLatch(1);
        server.model =
                (exchange, body) -> {
                    answer.await();
                    reply(exchange, 200, body);
                };
        try (var broker = ConnectorBroker.start(data, "connector-http")) {
            enrichBacklog(broker, numbers(1));
            ConnectorBroker.await(() -> server.received.get() > 0, () -> "no request");
            broker.publish("in/a", "1");
            broker.produce("in", null, "2");
            broker.produce("out", null, "direct");
            assertThat(CommittedRecords.values(broker.bootstrap(), "in")).isEqualTo(numbers(3));
            assertThat(CommittedRecords.values(broker.bootstrap(), "out"))
                    .containsExactly("direct");
            answer.countDown();
            assertThat(broker.read("out", 4))
                    .map(ConsumerRecord::value)
                    .containsExactly("direct", "0", "1", "2");
        }
    }

    /** Prints the rate for the manual. */
    @Test
    @Tag("deep")
    void keepsOrderAtFullRate(@TempDir Path data) throws Exception {
        List<String> values =
                numbers(30_000).stream()
                        .map(it -> json("{'id':%s,'text':'%s'}").formatted(it, "x".repeat(180)))
                        .toList();
        settings.put("requests.max", "64");
        server.model =
                (exchange, body) -> {
                    TimeUnit.MILLISECONDS.sleep(50);
                    reply(exchange, 200, body);
                };
        try (var broker = ConnectorBroker.start(data, "connector-http")) {
            enrichBacklog(broker, values);
            long begun = System.nanoTime();
            for (int count = 3_000; count < values.size(); count += 3_000) {
                int expected = count;
                ConnectorBroker.await(
                        () -> server.received.get() >= expected,
                        () -> "fewer than " + expected + " requests");
            }
            var results = broker.read("out", values.size());
            System.out.printf(
                    "enrich: %.0f records/s of 1280%n",
                    values.size() * 1e9 / (System.nanoTime() - begun));
            assertThat(results).map(ConsumerRecord::value).isEqualTo(values);
        }
    }
}
