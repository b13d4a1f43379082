// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.s3;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;

import io.mortise.spi.connector.FieldTypes;
import io.mortise.spi.connector.Settings;
import io.mortise.spi.connector.SinkRecord;
import io.mortise.spi.record.Header;

import org.jspecify.annotations.Nullable;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Pattern;

/** Describes the object that holds an offloaded value. */
record ObjectReference(String bucket, String name, int size, String sha256, String contentType) {
    private static final String CONTENT_TYPE = "content-type";
    private static final Pattern MEDIA_TYPE = Pattern.compile("[!-~]{1,127}/[ -~]{1,255}");

    /**
     * Returns the reference for a record, or null if its value stays in the record.
     *
     * @throws IllegalArgumentException if the record has an invalid content type
     */
    static @Nullable ObjectReference of(Settings settings, SinkRecord record) {
        byte[] value = record.value();
        if (value == null || value.length < settings.integer("min.bytes")) {
            return null;
        }
        String type = settings.text("content.type");
        for (Header header : record.headers()) {
            if (header.name().equalsIgnoreCase(CONTENT_TYPE)) {
                type = new String(header.value(), UTF_8);
            }
        }
        if (!isMediaType(type)) {
            throw new IllegalArgumentException("the header content-type is not a media type");
        }
        String hash = hash(value);
        return new ObjectReference(
                settings.text("bucket"),
                settings.text("object.prefix") + hash,
                value.length,
                hash,
                type);
    }

    static boolean isMediaType(String text) {
        return MEDIA_TYPE.matcher(text).matches();
    }

    /** Returns a record's headers without those that describe the offloaded value. */
    static List<Header> headers(SinkRecord record) {
        return record.headers().stream()
                .filter(it -> !it.name().equalsIgnoreCase(CONTENT_TYPE))
                .filter(it -> !it.name().equals(FieldTypes.HEADER))
                .toList();
    }

    String json() {
        return JsonNodeFactory.instance
                .objectNode()
                .put("url", "s3://" + bucket + "/" + name)
                .put("size", size)
                .put("sha256", sha256)
                .put("contentType", contentType)
                .toString();
    }

    private static String hash(byte[] value) {
        try {
            return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(value));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JDK has SHA-256", e);
        }
    }
}
