// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.mapping;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParseException;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.json.UTF8StreamJsonParser;

import java.io.IOException;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.CharacterCodingException;

/** Rejects invalid UTF-8 that Jackson accepts: it would read the overlong form C1 81 as "A". */
public final class StrictUtf8 {
    private static final VarHandle LONGS =
            MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.nativeOrder());
    private static final long HIGH_BITS = 0x8080808080808080L;

    private StrictUtf8() {}

    /** Creates a parser. The bytes are not checked if Jackson detects UTF-16 or UTF-32. */
    public static JsonParser parser(JsonFactory factory, byte[] json) throws IOException {
        JsonParser parser = factory.createParser(json);
        if (parser instanceof UTF8StreamJsonParser && !isValid(json)) {
            parser.close();
            throw new JsonParseException("Invalid UTF-8");
        }
        return parser;
    }

    private static boolean isValid(byte[] bytes) {
        int ascii = 0;
        while (ascii <= bytes.length - Long.BYTES
                && ((long) LONGS.get(bytes, ascii) & HIGH_BITS) == 0) {
            ascii += Long.BYTES;
        }
        while (ascii < bytes.length && bytes[ascii] >= 0) {
            ascii++;
        }
        if (ascii == bytes.length) {
            return true;
        }
        try {
            UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes, ascii, bytes.length - ascii));
            return true;
        } catch (CharacterCodingException invalid) {
            return false;
        }
    }
}
