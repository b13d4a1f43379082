// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.sql;

import static java.nio.charset.StandardCharsets.UTF_8;

import org.jspecify.annotations.Nullable;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;

/** Converts binary data, which a query sees as an array of integers from 0 to 255. */
final class Bytes {
    private static final int DIGEST_BYTES = 12;

    private Bytes() {}

    static @Nullable List<Long> array(byte @Nullable [] bytes) {
        if (bytes == null) {
            return null;
        }
        Values.requireElements(bytes.length);
        List<Long> array = new ArrayList<>(bytes.length);
        for (byte each : bytes) {
            array.add(Byte.toUnsignedLong(each));
        }
        return array;
    }

    /** Encodes an array of bytes, or a string as UTF-8. */
    static String toBase64(Object value) {
        byte[] bytes =
                value instanceof List<?> array ? bytes(array) : Values.text(value).getBytes(UTF_8);
        Texts.requireLength(Math.ceilDiv(bytes.length, 3) * 4L);
        return Base64.getEncoder().encodeToString(bytes);
    }

    /** Accepts the standard and the URL-safe alphabet, and line breaks. */
    static byte[] fromBase64(String text) {
        try {
            return Base64.getDecoder()
                    .decode(
                            text.replace('-', '+')
                                    .replace('_', '/')
                                    .replace("\r", "")
                                    .replace("\n", ""));
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("the string is not base64", e);
        }
    }

    /** Returns a hash of 16 characters. It is part of the stored state, so it must not change. */
    static String digest(String text) {
        try {
            byte[] hash = MessageDigest.getInstance("SHA-256").digest(text.getBytes(UTF_8));
            return Base64.getUrlEncoder().encodeToString(Arrays.copyOf(hash, DIGEST_BYTES));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JDK has SHA-256", e);
        }
    }

    private static byte[] bytes(List<?> array) {
        var bytes = new byte[array.size()];
        for (int i = 0; i < bytes.length; i++) {
            if (!(array.get(i) instanceof Long each) || each < 0 || each > 255) {
                throw new IllegalArgumentException("a byte must be an integer from 0 to 255");
            }
            bytes[i] = each.byteValue();
        }
        return bytes;
    }
}
