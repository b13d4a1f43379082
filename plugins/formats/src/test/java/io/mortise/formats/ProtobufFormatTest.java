// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.formats;

import static io.mortise.formats.FormatTesting.converter;
import static io.mortise.formats.FormatTesting.fromJson;
import static io.mortise.formats.FormatTesting.toJson;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.EnumDescriptorProto;
import com.google.protobuf.DescriptorProtos.EnumValueDescriptorProto;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto.Label;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto.Type;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorSet;
import com.google.protobuf.DescriptorProtos.MessageOptions;
import com.google.protobuf.StructProto;
import com.google.protobuf.TimestampProto;
import com.google.protobuf.WrappersProto;

import io.mortise.spi.connector.RecordFormat;

import org.junit.jupiter.api.Test;

import java.util.Base64;
import java.util.HashMap;
import java.util.Map;

class ProtobufFormatTest {
    private static final String JSON =
            "{\"order_id\":9223372036854775807,\"total\":18446744073709551615,\"state\":\"PAID\","
                    + "\"lines\":[{\"name\":\"a\"},{\"name\":\"\"}],\"counts\":{\"x\":-3},"
                    + "\"at\":\"2026-12-23T10:15:30.000000001Z\",\"limit\":5,"
                    + "\"any\":{\"k\":[1.5,null,true]},\"raw\":\"AQI=\"}";

    private static FieldDescriptorProto field(int number, String name, Type type, String of) {
        var field = FieldDescriptorProto.newBuilder().setNumber(number).setName(name).setType(type);
        return of.isEmpty() ? field.build() : field.setTypeName(of).build();
    }

    private static FieldDescriptorProto repeated(FieldDescriptorProto field) {
        return field.toBuilder().setLabel(Label.LABEL_REPEATED).build();
    }

    /** As protoc writes it. */
    private static String descriptors() {
        var pair =
                DescriptorProto.newBuilder()
                        .setName("CountsEntry")
                        .setOptions(MessageOptions.newBuilder().setMapEntry(true))
                        .addField(field(1, "key", Type.TYPE_STRING, ""))
                        .addField(field(2, "value", Type.TYPE_SINT32, ""));
        var order =
                DescriptorProto.newBuilder()
                        .setName("Order")
                        .addNestedType(pair)
                        .addField(field(1, "order_id", Type.TYPE_INT64, ""))
                        .addField(field(2, "total", Type.TYPE_UINT64, ""))
                        .addField(field(3, "state", Type.TYPE_ENUM, ".shop.State"))
                        .addField(repeated(field(4, "lines", Type.TYPE_MESSAGE, ".shop.Line")))
                        .addField(
                                repeated(
                                        field(
                                                5,
                                                "counts",
                                                Type.TYPE_MESSAGE,
                                                ".shop.Order.CountsEntry")))
                        .addField(field(6, "at", Type.TYPE_MESSAGE, ".google.protobuf.Timestamp"))
                        .addField(
                                field(7, "limit", Type.TYPE_MESSAGE, ".google.protobuf.Int64Value"))
                        .addField(field(8, "any", Type.TYPE_MESSAGE, ".google.protobuf.Value"))
                        .addField(field(9, "raw", Type.TYPE_BYTES, ""));
        var state = EnumDescriptorProto.newBuilder().setName("State");
        state.addValue(EnumValueDescriptorProto.newBuilder().setName("NEW").setNumber(0));
        state.addValue(EnumValueDescriptorProto.newBuilder().setName("PAID").setNumber(1));
        var file =
                FileDescriptorProto.newBuilder()
                        .setName("shop.proto")
                        .setPackage("shop")
                        .setSyntax("proto3")
                        .addDependency("google/protobuf/timestamp.proto")
                        .addDependency("google/protobuf/wrappers.proto")
                        .addDependency("google/protobuf/struct.proto")
                        .addEnumType(state)
                        .addMessageType(
                                DescriptorProto.newBuilder()
                                        .setName("Line")
                                        .addField(field(1, "name", Type.TYPE_STRING, "")))
                        .addMessageType(order);
        return Base64.getMimeEncoder()
                .encodeToString(
                        FileDescriptorSet.newBuilder()
                                .addFile(TimestampProto.getDescriptor().toProto())
                                .addFile(WrappersProto.getDescriptor().toProto())
                                .addFile(StructProto.getDescriptor().toProto())
                                .addFile(file)
                                .build()
                                .toByteArray());
    }

    private static RecordFormat.Converter orders(String... more) {
        var settings = new HashMap<>(Map.of("descriptors", descriptors(), "message", "shop.Order"));
        for (int i = 0; i < more.length; i += 2) {
            settings.put(more[i], more[i + 1]);
        }
        return converter("protobuf", settings);
    }

    @Test
    void thereAndBackWithoutLoss() {
        assertThat(toJson(orders(), fromJson(orders(), JSON))).isEqualTo(JSON);
    }

    /** Unset fields are what Protobuf says they are. */
    @Test
    void unsetFieldsAreThereUnlessTheyKnow() {
        assertThat(toJson(orders(), new byte[0]))
                .isEqualTo(
                        "{\"order_id\":0,\"total\":0,\"state\":\"NEW\",\"lines\":[],"
                                + "\"counts\":{},\"raw\":\"\"}");
    }

    @Test
    void takesTheNamesOfProtobufsJson() {
        byte[] bytes = fromJson(orders(), "{\"orderId\":\"12\",\"at\":null}");
        assertThat(bytes).containsExactly(8, 12);
    }

    @Test
    void refusesWhatWouldBeLost() {
        assertRefused("{\"order_id\":9223372036854775808}", "order_id is 9223372036854775808");
        assertRefused("{\"total\":1e300000000}", "a whole number");
        assertRefused("{\"total\":-1}", "without a sign");
        assertRefused("{\"colour\":1}", "no field colour");
        assertRefused("{\"lines\":[{\"name\":1}]}", "lines[0].name is 1 and not a string");
        assertThatThrownBy(() -> orders().toJson(new byte[] {8}))
                .hasMessageContaining("is not a valid shop.Order");
        assertThatThrownBy(() -> orders("message", "shop.Ordr"))
                .hasMessageContaining("no message shop.Ordr; the available messages are");
    }

    private static void assertRefused(String json, String message) {
        assertThatThrownBy(() -> fromJson(orders(), json)).hasMessageContaining(message);
    }

    /** Order is the second message of its file. */
    @Test
    void knowsThePrefixOfARegistry() {
        byte[] bytes = fromJson(orders("schema.id", "77"), "{\"order_id\":12}");
        assertThat(bytes).containsExactly(0, 0, 0, 0, 77, 2, 2, 8, 12);
        assertThat(toJson(orders("schema.id", "77"), bytes)).contains("\"order_id\":12");
    }
}
