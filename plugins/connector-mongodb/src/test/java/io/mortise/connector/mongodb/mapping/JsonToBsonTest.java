// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.mongodb.mapping;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.mapping.RecordMappingException;

import org.bson.BsonDocument;
import org.bson.BsonType;
import org.bson.BsonValue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class JsonToBsonTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "1                       | INT32      | 1",
                "-2147483649             | INT64      | -2147483649",
                "9223372036854775807     | INT64      | 9223372036854775807",
                "9223372036854775808     | DECIMAL128 | 9223372036854775808",
                "12.50                   | DOUBLE     | 12.5",
                "0.1                     | DOUBLE     | 0.1",
                "1e3                     | DOUBLE     | 1000.0",
                "0.12345678901234567890  | DECIMAL128 | 0.12345678901234567890",
                "1e400                   | DECIMAL128 | 1E+400",
                "2.2250738585072014E-308 | DOUBLE     | 2.2250738585072014E-308"
            })
    void numbersKeepAllDigits(String number, BsonType type, String kept) throws Exception {
        BsonDocument document = read("{\"n\":" + number + "}");
        assertThat(document.get("n").getBsonType()).isEqualTo(type);
        assertThat(
                        type == BsonType.DECIMAL128
                                ? document.getDecimal128("n").getValue().toString()
                                : type == BsonType.DOUBLE
                                        ? Double.toString(document.getDouble("n").getValue())
                                        : Long.toString(document.getNumber("n").longValue()))
                .isEqualTo(kept);
    }

    @Test
    void extendedJsonIsReadAtAnyDepthAndEverythingElseAsItStands() throws Exception {
        BsonDocument document =
                read(
                        "{\"a\":[{\"$date\":\"2026-12-23T10:00:00Z\"},{\"$oid\":\"507f1f77bcf86cd799439011\"}],"
                            + "\"b\":{\"$numberLong\":\"7\"},\"c\":{\"$binary\":{\"base64\":\"AQI=\",\"subType\":\"00\"}},"
                            + "\"d\":{\"$price\":1.5},\"e\":\"ObjectId('x')\"}");
        assertThat(document.toJson())
                .isEqualTo(
                        "{\"a\": [{\"$date\": \"2026-12-23T10:00:00Z\"}, {\"$oid\":"
                            + " \"507f1f77bcf86cd799439011\"}], \"b\": 7, \"c\": {\"$binary\":"
                            + " {\"base64\": \"AQI=\", \"subType\": \"00\"}}, \"d\": {\"$price\":"
                            + " 1.5}, \"e\": \"ObjectId('x')\"}");
        assertThat(document.get("b").getBsonType()).isEqualTo(BsonType.INT64);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "{\"a\":1                                 | not JSON",
                "{\"a\":1} {\"b\":2}                      | more than one",
                "{\"a\":1e99999999999}                    | out of range",
                "{\"a\":[{\"b\":null,\"b\":2}]}          | name 'b' occurs twice",
                "{\"a\":{\"$code\":\"f\",\"$scope\":{\"b\":1,\"b\":2}}} | Duplicate field 'b'",
                "[1]                                      | not a JSON object",
                "21.5                                     | not a JSON object",
                "{\"a\":{\"$date\":\"soon\"}}            | not extended JSON",
                "{\"a\":1234567890123456789012345678901234567890123} | more digits than the 34",
                "{\"a\\u0000b\":1}                        | NUL"
            })
    void whatIsNoDocumentIsNamed(String json, String why) {
        assertThatThrownBy(() -> read(json)).hasMessageContaining(why);
    }

    private static BsonValue date(String fraction) throws RecordMappingException {
        return JsonToBson.read(
                ("{\"$date\": \"1970-01-01T00:00:00." + fraction + "Z\"}").getBytes(UTF_8));
    }

    @Test
    void aDateIsNotCutToMilliseconds() throws Exception {
        assertThat(date("123000").asDateTime().getValue()).isEqualTo(123);
        assertThatThrownBy(() -> date("123006")).hasMessageContaining("milliseconds");
    }

    @Test
    void overlongUtf8IsRejected() {
        assertThatThrownBy(() -> JsonToBson.read("\"\301\201\"".getBytes(ISO_8859_1)))
                .hasMessageContaining("Invalid UTF-8");
    }

    @Test
    void whatIsTooDeepIsNamed() {
        assertThatThrownBy(() -> read("{\"a\":" + "[".repeat(200) + "]".repeat(200) + "}"))
                .hasMessageContaining("180 levels");
    }

    private static BsonDocument read(String json) throws RecordMappingException {
        return JsonToBson.document(json.getBytes(UTF_8));
    }
}
