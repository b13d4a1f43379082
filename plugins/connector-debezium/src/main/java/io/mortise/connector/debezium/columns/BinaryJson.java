// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.debezium.columns;

import com.github.shyiko.mysql.binlog.event.deserialization.json.JsonBinary;
import com.github.shyiko.mysql.binlog.event.deserialization.json.JsonFormatter;
import com.github.shyiko.mysql.binlog.event.deserialization.json.JsonStringFormatter;

import java.io.IOException;
import java.io.Serializable;
import java.util.Locale;

/** Reads MySQL's binary JSON. The superclass garbles the negative times in it. */
final class BinaryJson extends JsonBinary {
    /** The binary form begins with the code of a type. A larger byte begins MariaDB's text. */
    private static final int MAX_TYPE_CODE = 0x0f;

    private BinaryJson(byte[] bytes) {
        super(bytes);
    }

    /** Returns the JSON text, or the bytes themselves if Debezium has to handle them. */
    static Serializable decode(byte[] bytes) {
        if (bytes.length == 0 || bytes[0] < 0 || bytes[0] > MAX_TYPE_CODE) {
            return bytes;
        }
        var text = new JsonStringFormatter();
        try {
            new BinaryJson(bytes).parse(text);
        } catch (IOException malformed) {
            return bytes; // Debezium fails at the same place, and reports it.
        }
        return text.getString();
    }

    /** The magnitude has the hours, 6 bits of minutes, 6 of seconds and 24 of microseconds. */
    @Override
    protected void parseTime(JsonFormatter formatter) throws IOException {
        long packed = readInt64();
        long magnitude = Math.abs(packed);
        String time =
                String.format(
                        Locale.ROOT,
                        "%s%02d:%02d:%02d.%06d",
                        packed < 0 ? "-" : "",
                        magnitude >> 36,
                        (magnitude >> 30) & 0x3f,
                        (magnitude >> 24) & 0x3f,
                        magnitude & 0xffffff);
        formatter.value(time.replaceFirst("\\.?0*$", ""));
    }
}
