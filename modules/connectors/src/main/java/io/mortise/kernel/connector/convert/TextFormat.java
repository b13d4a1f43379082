// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector.convert;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.TextNode;

import io.mortise.kernel.connector.transform.ExactJson;
import io.mortise.spi.connector.RecordFormat;
import io.mortise.spi.connector.Setting;
import io.mortise.spi.connector.Settings;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.util.List;

/** The format for UTF-8 text, which connectors see as a JSON string. */
final class TextFormat implements RecordFormat, RecordFormat.Converter {
    @Override
    public String name() {
        return "text";
    }

    @Override
    public String description() {
        return "Text in UTF-8.";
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
        try {
            return ExactJson.write(
                    new TextNode(UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes)).toString()));
        } catch (CharacterCodingException e) {
            throw new IllegalArgumentException("the data is not valid UTF-8", e);
        }
    }

    /** Writes a JSON string without its quotes. Other JSON values are written unchanged. */
    @Override
    public byte[] fromJson(byte[] json) {
        JsonNode node = ExactJson.read(json);
        return node.isTextual() ? node.textValue().getBytes(UTF_8) : json;
    }
}
