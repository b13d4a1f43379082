// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.rocketmq.codec;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;

/**
 * Parses UTF-8 JSON into maps, lists, strings, longs, doubles and booleans. Null members are
 * omitted. RocketMQ clients also write numbers and objects as member names; these are converted to
 * strings.
 */
public final class JsonReader {
    private static final int MAX_DEPTH = 32;
    private static final int MAX_NUMBER_CHARACTERS = 40;

    /**
     * Limits the memory of a parsed document, because a small value takes many times its encoded
     * size on the heap.
     */
    private static final int MAX_VALUES = 500_000;

    private final byte[] in;
    private int values;
    private int at;

    private JsonReader(byte[] in) {
        this.in = in;
    }

    /**
     * Parses a JSON object.
     *
     * @throws MalformedException if the input is not exactly one valid object
     */
    public static Fields object(byte[] json) {
        var reader = new JsonReader(json);
        reader.expect('{');
        Fields members = new Fields(reader.members(1));
        reader.skipSpace();
        if (reader.at < json.length) {
            throw reader.malformed();
        }
        return members;
    }

    private @Nullable Object value(int depth) {
        if (++values > MAX_VALUES) {
            throw new MalformedException("JSON has more than " + MAX_VALUES + " values");
        }
        if (depth > MAX_DEPTH) {
            throw new MalformedException("JSON exceeds the maximum nesting depth of " + MAX_DEPTH);
        }
        if (take('"')) {
            return string();
        } else if (take('{')) {
            return members(depth + 1);
        } else if (take('[')) {
            return elements(depth + 1);
        }
        return literal();
    }

    private Map<String, Object> members(int depth) {
        Map<String, Object> members = HashMap.newHashMap(16);
        if (take('}')) {
            return members;
        }
        do {
            String name = String.valueOf(value(depth));
            expect(':');
            Object value = value(depth);
            if (value != null) {
                members.put(name, value);
            }
        } while (take(','));
        expect('}');
        return members;
    }

    private List<Object> elements(int depth) {
        List<Object> elements = new ArrayList<>();
        if (take(']')) {
            return elements;
        }
        do {
            Object value = value(depth);
            if (value != null) {
                elements.add(value);
            }
        } while (take(','));
        expect(']');
        return elements;
    }

    private String string() {
        StringBuilder unescaped = null;
        int from = at;
        while (true) {
            byte b = next();
            if (b == '"' || b == '\\') {
                String run = new String(in, from, at - 1 - from, UTF_8);
                if (b == '"') {
                    return unescaped == null ? run : unescaped.append(run).toString();
                }
                if (unescaped == null) {
                    unescaped = new StringBuilder(128);
                }
                unescaped.append(run).append(escaped());
                from = at;
            }
        }
    }

    private char escaped() {
        byte b = next();
        return switch (b) {
            case '"', '\\', '/' -> (char) b;
            case 'b' -> '\b';
            case 'f' -> '\f';
            case 'n' -> '\n';
            case 'r' -> '\r';
            case 't' -> '\t';
            case 'u' -> (char) (hex() << 12 | hex() << 8 | hex() << 4 | hex());
            default -> throw malformed();
        };
    }

    private int hex() {
        byte digit = next();
        if (!HexFormat.isHexDigit(digit)) {
            throw malformed();
        }
        return HexFormat.fromHexDigit(digit);
    }

    private @Nullable Object literal() {
        int from = at;
        while (at < in.length && at - from < MAX_NUMBER_CHARACTERS && inLiteral(in[at])) {
            at++;
        }
        String text = new String(in, from, at - from, US_ASCII);
        return switch (text) {
            case "null" -> null;
            case "true" -> true;
            case "false" -> false;
            default -> number(text);
        };
    }

    private static boolean inLiteral(byte b) {
        return Character.isLetterOrDigit(b) || b == '-' || b == '+' || b == '.';
    }

    private Number number(String text) {
        try {
            if (text.indexOf('.') < 0 && text.indexOf('e') < 0 && text.indexOf('E') < 0) {
                return Long.valueOf(text);
            }
            return Double.valueOf(text);
        } catch (NumberFormatException none) {
            throw malformed();
        }
    }

    private byte next() {
        if (at == in.length) {
            throw malformed();
        }
        return in[at++];
    }

    private boolean take(char wanted) {
        skipSpace();
        boolean there = at < in.length && in[at] == wanted;
        if (there) {
            at++;
        }
        return there;
    }

    private void expect(char wanted) {
        if (!take(wanted)) {
            throw malformed();
        }
    }

    private void skipSpace() {
        while (at < in.length
                && (in[at] == ' ' || in[at] == '\n' || in[at] == '\r' || in[at] == '\t')) {
            at++;
        }
    }

    private MalformedException malformed() {
        return new MalformedException("malformed JSON at byte " + at);
    }
}
