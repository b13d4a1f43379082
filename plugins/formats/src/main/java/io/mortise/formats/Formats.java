// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.formats;

import io.mortise.formats.avro.AvroFormat;
import io.mortise.formats.protobuf.ProtobufFormat;
import io.mortise.formats.schema.JsonSchemaFormat;
import io.mortise.spi.connector.FormatProvider;
import io.mortise.spi.connector.RecordFormat;

import java.util.List;

/** Provides the Avro, Protobuf and JSON Schema formats. */
public final class Formats implements FormatProvider {
    @Override
    public List<RecordFormat> formats() {
        return List.of(new AvroFormat(), new ProtobufFormat(), new JsonSchemaFormat());
    }
}
