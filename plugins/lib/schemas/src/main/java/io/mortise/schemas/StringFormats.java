// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.schemas;

import com.networknt.schema.format.Format;
import com.networknt.schema.format.PatternFormat;

import java.util.Map;

/**
 * Corrects the library's formats of JSON Schema. Some of its patterns backtrack, and others
 * overflow the stack for a valid text of a few thousand characters. Possessive quantifiers do
 * neither.
 */
final class StringFormats {
    /** RFC 6901, section 3. */
    private static final String POINTER = "(?:/(?:[^/~]|~[01])*+)*+";

    /** A variable of RFC 6570, section 2.3, with its modifier. */
    private static final String VARIABLE =
            "(?:\\w|%\\p{XDigit}{2})(?:\\.?(?:\\w|%\\p{XDigit}{2}))*+(?::[1-9]\\d{0,3}|\\*)?";

    private static final String LITERAL = "[^\\p{Cntrl}\"'%<>^`{|}]|%\\p{XDigit}{2}";
    private static final String EXPRESSION =
            "\\{[+#./;?&=,!@|]?" + VARIABLE + "(?:," + VARIABLE + ")*+\\}";

    private StringFormats() {}

    static void correct(Map<String, Format> formats) {
        // No supported draft defines these two.
        formats.remove("style");
        formats.remove("utc-millisec");
        replace(formats, "json-pointer", POINTER);
        replace(formats, "relative-json-pointer", "(?:0|[1-9]\\d*+)(?:#|" + POINTER + ")");
        replace(formats, "uri-template", "(?:" + LITERAL + "|" + EXPRESSION + ")*+");
    }

    private static void replace(Map<String, Format> formats, String name, String regex) {
        formats.put(name, PatternFormat.of(name, "^" + regex + "$", "format." + name));
    }
}
