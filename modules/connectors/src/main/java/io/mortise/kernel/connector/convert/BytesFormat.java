// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector.convert;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.TextNode;

import io.mortise.kernel.connector.transform.ExactJson;
import io.mortise.spi.connector.RecordFormat;
import io.mortise.spi.connector.Setting;
import io.mortise.spi.connector.Settings;

import java.util.Base64;
import java.util.List;

/** The format for arbitrary bytes, which connectors see as a base64 JSON string. */
final class BytesFormat implements RecordFormat, RecordFormat.Converter {
    @Override
    public String name() {
        return "bytes";
    }

    @Override
    public String description() {
        return "Any bytes; connectors see them in base64.";
    }

    @Override
    public List<Setting> settings() {
        return List.of();
    }

    @Override
    public Converter converter(Settings settings) {
        return this;
    }

    @Override
    public byte[] toJson(byte[] bytes) {
        return ExactJson.write(new TextNode(Base64.getEncoder().encodeToString(bytes)));
    }

    @Override
    public byte[] fromJson(byte[] json) {
        JsonNode node = ExactJson.read(json);
        if (!node.isTextual()) {
            throw new IllegalArgumentException("the data is not a base64 JSON string");
        }
        try {
            return Base64.getDecoder().decode(node.textValue());
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("the string is not valid base64", e);
        }
    }
}
