// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.registry.type;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.DynamicMessage;

import io.mortise.schemas.FormatJson;
import io.mortise.schemas.ProtoFiles;
import io.mortise.schemas.ProtoParser;
import io.mortise.schemas.ProtoTokens;
import io.mortise.schemas.RegisteredSchema;
import io.mortise.schemas.protobuf.MessageIndexes;
import io.mortise.schemas.protobuf.MessageReader;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;

/**
 * A Protobuf schema.
 *
 * @param text source text, or a descriptor in base64
 */
public record ProtobufSchema(String text, FileDescriptor file) implements ParsedSchema {
    public static ProtobufSchema parse(RegisteredSchema source) {
        if (source.text().isBlank()) {
            throw new IllegalArgumentException("the schema is empty");
        }
        return new ProtobufSchema(source.text(), ProtoFiles.link(source));
    }

    /** Returns the source text of a stored schema, which may be a descriptor. */
    public static String source(String text) {
        return ProtoFiles.isDescriptor(text) ? ProtoPrinter.print(ProtoFiles.parse(text)) : text;
    }

    /** Returns the descriptor in base64. One that is made from source text has no options. */
    public String serialized() {
        return ProtoFiles.isDescriptor(text)
                ? text
                : Base64.getEncoder()
                        .encodeToString(resolved().setName("default").build().toByteArray());
    }

    /** A client that has read a descriptor as source text finds the schema by that text. */
    @Override
    public String exactForm() {
        return ProtoTokens.compact(source(text));
    }

    @Override
    public String normalForm() {
        FileDescriptorProto.Builder plain = resolved();
        plain.getMessageTypeBuilderList().forEach(ProtobufSchema::sortFields);
        List<String> imports = plain.getDependencyList().stream().sorted().toList();
        plain.clearDependency().clearPublicDependency().addAllDependency(imports);
        return ProtoPrinter.print(plain.build())
                + ProtoParser.omissions(source(text)).stream()
                        .filter(it -> !it.isEmpty())
                        .sorted()
                        .collect(Collectors.joining(";"));
    }

    private static void sortFields(DescriptorProto.Builder message) {
        List<FieldDescriptorProto> fields =
                message.getFieldList().stream()
                        .sorted(Comparator.comparingInt(FieldDescriptorProto::getNumber))
                        .toList();
        message.clearField().addAllField(fields);
        message.getNestedTypeBuilderList().forEach(ProtobufSchema::sortFields);
    }

    /** Returns the descriptor of the source text, with the full name of each field's type. */
    private FileDescriptorProto.Builder resolved() {
        FileDescriptorProto.Builder proto = ProtoFiles.parse(source(text)).toBuilder();
        proto.getMessageTypeBuilderList()
                .forEach(it -> resolve(it, file.findMessageTypeByName(it.getName())));
        return proto;
    }

    private static void resolve(DescriptorProto.Builder message, Descriptor linked) {
        for (FieldDescriptorProto.Builder field : message.getFieldBuilderList()) {
            FieldDescriptor known = linked.findFieldByNumber(field.getNumber());
            field.setType(known.getType().toProto());
            if (field.hasTypeName()) {
                field.setTypeName("." + ProtobufCompatibility.typeName(known));
            }
        }
        message.getNestedTypeBuilderList()
                .forEach(it -> resolve(it, linked.findNestedTypeByName(it.getName())));
    }

    @Override
    public List<String> faultsReading(ParsedSchema other) {
        return other instanceof ProtobufSchema writer
                ? ProtobufCompatibility.faults(file, writer.file)
                : List.of("the schemas are of different types");
    }

    @Override
    public ValueReader reader(LongSupplier nanoTime) {
        return new ValueReader() {
            @Override
            public byte[] toJson(ByteBuffer value) {
                return FormatJson.write(MessageReader.read(decode(value)));
            }

            @Override
            public void check(ByteBuffer value, LongConsumer steps) {
                decode(value); // The work is proportional to the bytes.
            }
        };
    }

    private DynamicMessage decode(ByteBuffer value) {
        Descriptor type = MessageIndexes.read(file, value);
        try {
            DynamicMessage message =
                    DynamicMessage.parseFrom(type, CodedInputStream.newInstance(value));
            MessageReader.requireKnownFields(message, "");
            return message;
        } catch (IOException e) {
            throw new IllegalArgumentException(
                    "it is not a valid " + type.getFullName() + ": " + e.getMessage(), e);
        }
    }
}
