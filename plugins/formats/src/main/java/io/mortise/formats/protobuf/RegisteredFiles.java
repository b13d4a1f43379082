// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.formats.protobuf;

import com.google.protobuf.AnyProto;
import com.google.protobuf.DescriptorProtos;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.DurationProto;
import com.google.protobuf.EmptyProto;
import com.google.protobuf.FieldMaskProto;
import com.google.protobuf.StructProto;
import com.google.protobuf.TimestampProto;
import com.google.protobuf.WrappersProto;

import io.mortise.formats.registry.RegisteredSchema;

import java.io.IOException;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Collects the files of a registered Protobuf schema. */
final class RegisteredFiles {
    /** The name of the schema's own file. */
    static final String ROOT = "(schema)";

    /** The imports that serializers do not register. */
    private static final List<FileDescriptor> BUILT_IN =
            List.of(
                    AnyProto.getDescriptor(),
                    DescriptorProtos.getDescriptor(),
                    DurationProto.getDescriptor(),
                    EmptyProto.getDescriptor(),
                    FieldMaskProto.getDescriptor(),
                    StructProto.getDescriptor(),
                    TimestampProto.getDescriptor(),
                    WrappersProto.getDescriptor());

    private RegisteredFiles() {}

    /** Returns the files by name. Their imports are complete and form no cycle. */
    static Map<String, FileDescriptorProto> of(RegisteredSchema schema) {
        Map<String, FileDescriptorProto> files = new HashMap<>();
        BUILT_IN.forEach(it -> files.put(it.getName(), it.toProto()));
        schema.references().forEach((name, text) -> add(name, text, files));
        add(ROOT, schema.text(), files);
        return files;
    }

    private static void add(String name, String text, Map<String, FileDescriptorProto> files) {
        if (files.containsKey(name)) {
            return;
        }
        FileDescriptorProto file = parse(text);
        for (String imported : file.getDependencyList()) {
            if (!files.containsKey(imported)) {
                throw new IllegalArgumentException(
                        "the schema has no reference for its import " + imported);
            }
        }
        files.put(name, file.toBuilder().setName(name).build());
    }

    /** Some serializers register a descriptor in base64, which a registry may return unchanged. */
    private static FileDescriptorProto parse(String text) {
        if (!text.matches("[A-Za-z0-9+/=]+")) {
            return ProtoParser.parse(text);
        }
        try {
            return FileDescriptorProto.parseFrom(Base64.getDecoder().decode(text));
        } catch (IOException e) {
            throw new IllegalArgumentException("the schema is not a valid descriptor", e);
        }
    }
}
