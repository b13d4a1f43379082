// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector.convert;

import io.mortise.spi.connector.RecordFormat;
import io.mortise.spi.connector.Setting;
import io.mortise.spi.connector.Settings;

import java.util.List;
import java.util.function.UnaryOperator;
import java.util.random.RandomGenerator;

/** A record format that may also read and write headers. */
interface ContentFormat {
    List<Setting> settings();

    /**
     * Creates a codec with the given settings.
     *
     * @throws IllegalArgumentException if a setting is invalid, with a user-readable message
     */
    Codec codec(Settings settings, RandomGenerator random);

    /**
     * Converts to and from JSON. Invalid input throws an exception with a user-readable message.
     */
    interface Codec {
        Content toJson(Content content);

        Content fromJson(Content json);
    }

    /** Adapts a format that converts only bytes. Tombstones pass through unchanged. */
    static ContentFormat of(RecordFormat format) {
        ClassLoader loader = format.getClass().getClassLoader();
        return new ContentFormat() {
            @Override
            public List<Setting> settings() {
                return format.settings();
            }

            @Override
            public Codec codec(Settings settings, RandomGenerator random) {
                RecordFormat.Converter converter = format.converter(settings);
                return new Codec() {
                    @Override
                    public Content toJson(Content content) {
                        return convert(content, converter::toJson, loader);
                    }

                    @Override
                    public Content fromJson(Content json) {
                        return convert(json, converter::fromJson, loader);
                    }
                };
            }
        };
    }

    private static Content convert(Content from, UnaryOperator<byte[]> by, ClassLoader loader) {
        byte[] bytes = from.bytes();
        if (bytes == null) {
            return from;
        }
        Thread thread = Thread.currentThread();
        ClassLoader before = thread.getContextClassLoader();
        thread.setContextClassLoader(loader);
        try {
            return new Content(by.apply(bytes), from.headers());
        } finally {
            thread.setContextClassLoader(before);
        }
    }
}
