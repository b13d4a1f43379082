// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.http;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.connector.http.source.HttpSource;
import io.mortise.connector.testing.AwkwardValues;
import io.mortise.connector.testing.ConnectorBroker;
import io.mortise.spi.connector.SourceConnector;
import io.mortise.spi.connector.SourceRecord;
import io.mortise.spi.testing.connector.SourceConnectorTck;
import io.mortise.spi.testing.connector.SourceHarness;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.net.Socket;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

/** What every source does, by requests that are sent until they are taken. */
class IngestKitTest extends SourceConnectorTck {
    private Sender sender;

    @BeforeEach
    void open() throws Exception {
        sender = new Sender();
    }

    @AfterEach
    void close() throws Exception {
        sender.close();
    }

    @Override
    protected SourceConnector connector() {
        return new HttpSource();
    }

    @Override
    protected Map<String, String> settings() {
        return Map.of("topic", "in", "port", Integer.toString(sender.port()));
    }

    @Override
    protected void give(List<Long> numbers) {
        sender.send(
                numbers.stream()
                        .map(number -> "{\"id\": " + number + "}")
                        .collect(Collectors.joining("\n")));
    }

    @Override
    protected void away() {
        sender.away();
    }

    @Override
    protected void back() throws Exception {
        sender.back();
    }

    private Socket post(String header, byte[] body) throws IOException {
        var socket = new Socket("127.0.0.1", sender.port());
        socket.setSoTimeout(60_000);
        String head =
                "POST / HTTP/1.0\r\nKey: %s\r\n%s\r\nContent-Length: %d\r\n\r\n"
                        .formatted(AwkwardValues.TEXT, header, body.length);
        socket.getOutputStream().write(head.getBytes(UTF_8));
        socket.getOutputStream().write(body);
        return socket;
    }

    @Test
    void awkwardValuesArriveExactly() throws Exception {
        Map<String, String> settings = new HashMap<>(settings());
        settings.put("key.header", "Key");
        String lines = "Content-Type: application/x-ndjson";
        List<byte[]> expected = new ArrayList<>(AwkwardValues.bodies(1_000_000));
        List<Socket> sockets = new ArrayList<>();
        try (var source = new SourceHarness(connector(), "values", settings);
                var run = source.task()) {
            run.start();
            for (byte[] body : expected) {
                sockets.add(post("Content-Type: application/octet-stream", body));
            }
            sockets.add(post(lines, new byte[] {'"', -4, '"', '\r', '\n'}));
            expected.add(new byte[] {'"', -4, '"'});
            sockets.add(post(lines + "\r\nContent-Encoding: gzip", new byte[1]));
            assertThat(sockets.getLast().getInputStream().readNBytes(12))
                    .asString(UTF_8)
                    .endsWith("415");
            run.bring(records -> records.size() >= expected.size());
            assertThat(source.records())
                    .extracting(SourceRecord::value)
                    .containsExactlyInAnyOrderElementsOf(expected);
            assertThat(source.records())
                    .extracting(it -> new String(it.key(), UTF_8))
                    .containsOnly(AwkwardValues.TEXT);
        } finally {
            for (Socket socket : sockets) {
                socket.close();
            }
        }
    }

    @Override
    protected SampleWriter sampleWriter() {
        return (number, sample) -> sender.send(new String(sample.toJson(number), UTF_8));
    }

    @Test
    void aStalledUploadIsClosed() throws Exception {
        Map<String, String> settings = new HashMap<>(settings());
        settings.put("timeout.ms", "100");
        try (var source = new SourceHarness(connector(), "stalled", settings);
                var run = source.task()) {
            run.start();
            try (var socket = new Socket("127.0.0.1", sender.port())) {
                socket.setSoTimeout(60_000);
                socket.getOutputStream()
                        .write("POST / HTTP/1.0\r\nContent-Length: 9\r\n\r\n1".getBytes(UTF_8));
                assertThat(socket.getInputStream().read()).isEqualTo(-1);
            }
            assertThat(run.poll()).isEmpty();
        }
    }

    @Test
    void aBodyWithMoreLinesThanTheQueueHoldsArrivesInOrder() throws Exception {
        List<Long> numbers = LongStream.range(0, 25_000).boxed().toList();
        try (var source = new SourceHarness(connector(), "lines", settings());
                var run = source.task()) {
            give(numbers);
            run.bring(records -> records.size() >= numbers.size());
            assertThat(source.records().stream().map(this::number).toList()).isEqualTo(numbers);
        }
    }

    /** Without its answer, the sender would repeat a request that is already stored. */
    @Test
    void aRequestThatIsCommittedJustBeforeAStopIsAnswered() throws Exception {
        try (var source = new SourceHarness(connector(), "stopping", settings());
                var run = source.task()) {
            run.start();
            try (Socket socket = post("Content-Type: text/plain", new byte[1])) {
                List<SourceRecord> polled = new ArrayList<>();
                ConnectorBroker.await(() -> polled.addAll(run.poll()), () -> "no request arrived");
                run.committed(polled);
                run.stop();
                assertThat(socket.getInputStream().readNBytes(12)).asString(UTF_8).endsWith("204");
            }
        }
    }
}
