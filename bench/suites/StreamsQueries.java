// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.ObjectReader;

import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.utils.Bytes;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.KeyValue;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.StreamsConfig;
import org.apache.kafka.streams.kstream.KStream;
import org.apache.kafka.streams.kstream.Materialized;
import org.apache.kafka.streams.kstream.Suppressed;
import org.apache.kafka.streams.kstream.TimeWindows;
import org.apache.kafka.streams.state.WindowStore;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;

/** The queries of sql.sh in Kafka Streams. Arguments: BOOTSTRAP filtered|windowed STATE_FOLDER. */
public final class StreamsQueries {
    private static final ObjectReader JSON = new ObjectMapper().readerFor(Reading.class);
    private static final Duration WINDOW = Duration.ofMinutes(10);

    @JsonIgnoreProperties(ignoreUnknown = true)
    record Reading(double celsius) {}

    public static void main(String[] arguments) {
        String query = arguments[1];
        var builder = new StreamsBuilder();
        KStream<String, byte[]> input = builder.stream(query);
        KStream<String, byte[]> results =
                query.equals("filtered")
                        ? input.filter((_, value) -> celsius(value) > 30)
                        : averages(input);
        results.to(query + "-results");
        Map<String, Object> config =
                Map.of(
                        "bootstrap.servers",
                        arguments[0],
                        "application.id",
                        query,
                        "state.dir",
                        arguments[2],
                        "processing.guarantee",
                        "exactly_once_v2",
                        "default.key.serde",
                        Serdes.StringSerde.class,
                        "default.value.serde",
                        Serdes.ByteArraySerde.class);
        new KafkaStreams(builder.build(), new StreamsConfig(config)).start();
    }

    private static KStream<String, byte[]> averages(KStream<String, byte[]> input) {
        return input.groupByKey()
                .windowedBy(TimeWindows.ofSizeAndGrace(WINDOW, WINDOW))
                .aggregate(
                        () -> new byte[Long.BYTES + Double.BYTES],
                        (_, value, state) -> add(ByteBuffer.wrap(state), celsius(value)),
                        Materialized.<String, byte[], WindowStore<Bytes, byte[]>>with(
                                        Serdes.String(), Serdes.ByteArray())
                                .withStoreType(Materialized.StoreType.IN_MEMORY))
                .suppress(Suppressed.untilWindowCloses(Suppressed.BufferConfig.unbounded()))
                .toStream()
                .map(
                        (window, state) ->
                                KeyValue.pair(window.key(), result(ByteBuffer.wrap(state))));
    }

    /** The state of a group is its count and its sum. */
    private static byte[] add(ByteBuffer state, double celsius) {
        return ByteBuffer.allocate(state.capacity())
                .putLong(state.getLong() + 1)
                .putDouble(state.getDouble() + celsius)
                .array();
    }

    private static byte[] result(ByteBuffer state) {
        long count = state.getLong();
        return ("{\"count\":" + count + ",\"avg\":" + state.getDouble() / count + "}")
                .getBytes(StandardCharsets.UTF_8);
    }

    private static double celsius(byte[] value) {
        try {
            return JSON.<Reading>readValue(value).celsius();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
