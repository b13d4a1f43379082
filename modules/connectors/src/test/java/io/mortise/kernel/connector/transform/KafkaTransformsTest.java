// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector.transform;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;

import io.mortise.spi.connector.FieldTypes;
import io.mortise.spi.connector.SettingFault;
import io.mortise.spi.connector.Settings;
import io.mortise.spi.record.Header;

import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.connect.data.Date;
import org.apache.kafka.connect.data.Time;
import org.apache.kafka.connect.data.Timestamp;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.json.JsonConverter;
import org.apache.kafka.connect.sink.SinkRecord;
import org.apache.kafka.connect.transforms.Transformation;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Each transform beside Kafka's own, on the same records without a schema. */
class KafkaTransformsTest {
    private static final String PACKAGE = "org.apache.kafka.connect.transforms.";
    private static final long TIME = 1_760_000_000_123L;

    private static final String AS_IT_WAS = "my-orders 12  {old=\"o\"}";

    private static final List<String> VALUES =
            List.of(
                    """
                    {"id":7,"name":"Ann","price":12.5,"on":true,"off":false,"none":null,"zero":0,\
                    "tags":["a",1],"at":1760000000123,"time":"2025-10-09 08:53:20","text":"300",\
                    "yes":"TRUE","where":{"city":"Bern","geo":{"lat":46.5,"none":null}},"empty":{},\
                    "a.b":"dotted","long":9007199254740993,"minus":-1}\
                    """,
                    "{}",
                    "{\"id\":\"x\",\"name\":5,\"at\":\"no time\"}",
                    "7",
                    "\"text\"",
                    "[1,2]",
                    "");

    private final JsonConverter converter = new JsonConverter();

    @ParameterizedTest
    @ValueSource(
            strings = {
                "InsertField$Value topic.field=t partition.field=p! offset.field=o?"
                        + " timestamp.field=at static.field=s static.value=v",
                "InsertField$Key static.field=s static.value=v",
                "ReplaceField$Value exclude=name,none",
                "ReplaceField$Value include=id,name,absent renames=id:number,price:cost",
                "MaskField$Value fields=id,name,price,on,tags,where,none,at",
                "MaskField$Value fields=name,text replacement=***",
                "MaskField$Value fields=id,text replacement=42",
                "MaskField$Value fields=tags replacement=42",
                "MaskField$Value fields=absent",
                "Cast$Value"
                    + " spec=id:string,price:int32,on:int64,text:int16,yes:boolean,zero:boolean",
                "Cast$Value spec=id:float64,price:string,on:string,none:int32,at:int64,minus:int8",
                "Cast$Value spec=name:int32",
                "Cast$Value spec=where:string",
                "Cast$Value spec=string",
                "Cast$Value spec=int64",
                "Cast$Key spec=int32",
                "Flatten$Value",
                "Flatten$Value delimiter=_",
                "ExtractField$Value field=name",
                "ExtractField$Value field=none",
                "ExtractField$Value field=where.city",
                "ExtractField$Value field=where.geo.lat field.syntax.version=V2",
                "ExtractField$Value field=`a.b` field.syntax.version=V2",
                "ExtractField$Value field=a.b",
                "HoistField$Value field=all",
                "HoistField$Key field=all",
                "ValueToKey fields=id",
                "ValueToKey fields=id,absent,where",
                "RegexRouter regex=(.*)-(.*) replacement=$2_$1",
                "RegexRouter regex=orders replacement=none",
                "TimestampRouter",
                "TimestampRouter topic.format=x.${timestamp}.${topic}"
                        + " timestamp.format=yyyy-MM-dd'T'HH",
                "TimestampConverter$Value field=at target.type=string"
                        + " format=yyyy-MM-dd'T'HH:mm:ss.SSS",
                "TimestampConverter$Value field=time target.type=unix format=yyyy-MM-dd_HH:mm:ss",
                "TimestampConverter$Value field=at target.type=unix unix.precision=seconds",
                "TimestampConverter$Value field=at target.type=Date",
                "TimestampConverter$Value field=at target.type=Time",
                "TimestampConverter$Value field=at target.type=Timestamp unix.precision=seconds",
                "TimestampConverter$Value target.type=unix unix.precision=seconds",
                "HeaderFrom$Value fields=id,name headers=h1,h2 operation=copy",
                "HeaderFrom$Value fields=id,where headers=h1,h2 operation=move",
                "InsertHeader header=h value.literal=text",
                "DropHeaders headers=old,absent",
            })
    void doesWhatKafkaDoes(String transform) throws Exception {
        converter.configure(Map.of("schemas.enable", "false"), false);
        String[] words = transform.split(" ", -1);
        Map<String, String> settings = new TreeMap<>();
        for (int i = 1; i < words.length; i++) {
            String[] pair = words[i].split("=", 2);
            settings.put(pair[0], pair[1].replace('_', pair[0].equals("format") ? ' ' : '_'));
        }
        for (String value : VALUES) {
            String ours = ours(words[0], settings, value);
            assertThat(ours)
                    .as("%s of %s", transform, value)
                    .isEqualTo(kafkas(words[0], settings, value));
        }
    }

    private static byte @Nullable [] bytes(String value) {
        return value.isEmpty() ? null : value.getBytes(UTF_8);
    }

    private static String ours(String type, Map<String, String> settings, String value) {
        var all = new HashMap<>(Map.of("transforms", "it", "transforms.it.type", PACKAGE + type));
        settings.forEach((name, text) -> all.put("transforms.it." + name, text));
        List<SettingFault> faults = new ArrayList<>();
        Transforms transforms = Transforms.of(new Settings(all), faults);
        assertThat(faults).isEmpty();
        var record =
                new TransformedRecord(
                        "my-orders",
                        3,
                        11,
                        TIME,
                        "12".getBytes(UTF_8),
                        bytes(value),
                        List.of(new Header("old", "o".getBytes(UTF_8))));
        try {
            assertThat(transforms.apply(record)).isTrue();
        } catch (IllegalArgumentException invalid) {
            return "refused";
        }
        Map<String, String> headers = new TreeMap<>();
        record.headers().forEach(it -> headers.put(it.name(), text(it.value())));
        headers.remove(FieldTypes.HEADER); // Kafka Connect has the types in its schemas.

        return "%s %s %s %s"
                .formatted(record.topic(), text(record.key()), text(record.value()), headers);
    }

    private String kafkas(String type, Map<String, String> settings, String value)
            throws Exception {
        try (Transformation<SinkRecord> transform = transformation(type)) {
            transform.configure(settings);
            var record =
                    new SinkRecord(
                            "my-orders",
                            3,
                            null,
                            converter.toConnectData("", "12".getBytes(UTF_8)).value(),
                            null,
                            converter.toConnectData("", bytes(value)).value(),
                            11,
                            TIME,
                            TimestampType.CREATE_TIME);
            record.headers().addString("old", "o");
            SinkRecord after = transform.apply(record);
            Map<String, String> headers = new TreeMap<>();
            for (var header : after.headers()) {
                if (header.value() != null) { // else there is none here
                    headers.put(header.key(), sorted(json(header.value(), settings)));
                }
            }
            return "%s %s %s %s"
                    .formatted(
                            after.topic(),
                            after.key() == null ? "" : sorted(json(after.key(), settings)),
                            after.value() == null ? "" : sorted(json(after.value(), settings)),
                            headers);
        } catch (ConnectException | NullPointerException invalid) {
            // Kafka refuses tombstones, in which there is nothing to change
            boolean passes = type.startsWith("MaskField") || type.startsWith("HeaderFrom");
            return passes && value.isEmpty() ? AS_IT_WAS : "refused";
        }
    }

    @SuppressWarnings("unchecked")
    private static Transformation<SinkRecord> transformation(String type) throws Exception {
        return Class.forName(PACKAGE + type)
                .asSubclass(Transformation.class)
                .getConstructor()
                .newInstance();
    }

    /** Kafka writes dates only with a schema: as the numbers that these have. */
    private JsonNode json(Object value, Map<String, String> settings) {
        if (value instanceof java.util.Date date) {
            long number =
                    switch (settings.getOrDefault("target.type", "")) {
                        case "Date" -> Date.fromLogical(Date.SCHEMA, date);
                        case "Time" -> Time.fromLogical(Time.SCHEMA, date);
                        default -> Timestamp.fromLogical(Timestamp.SCHEMA, date);
                    };
            return ExactJson.read(Long.toString(number).getBytes(UTF_8));
        }
        if (value instanceof Map<?, ?> map) {
            var plain = new HashMap<Object, Object>(map);
            plain.replaceAll(
                    (name, each) ->
                            each instanceof java.util.Date
                                    ? json(each, settings).longValue()
                                    : each);
            return ExactJson.read(converter.fromConnectData("", null, plain));
        }
        return ExactJson.read(converter.fromConnectData("", null, value));
    }

    private static String text(byte @Nullable [] bytes) {
        return bytes == null ? "" : sorted(ExactJson.readOrText(bytes));
    }

    /** The same text for the same content: fields in order, numbers by value. */
    private static String sorted(JsonNode node) {
        if (node.isObject()) {
            Map<String, String> fields = new TreeMap<>();
            node.properties().forEach(it -> fields.put(it.getKey(), sorted(it.getValue())));
            return fields.toString();
        }
        return node.isNumber()
                ? node.decimalValue().stripTrailingZeros().toPlainString()
                : node.toString();
    }
}
