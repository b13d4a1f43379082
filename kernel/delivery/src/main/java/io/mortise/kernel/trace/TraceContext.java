// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.trace;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.mortise.kernel.record.HeaderCursor;
import io.mortise.spi.record.Header;
import io.mortise.spi.trace.MessageSpan;

import org.jspecify.annotations.Nullable;

import java.util.List;

/**
 * The W3C Trace Context headers of a message. Header names are case-insensitive. If a name occurs
 * more than once, the last header is used, as in Kafka's instrumentation. A header that is too long
 * is ignored.
 */
record TraceContext(@Nullable String traceparent, @Nullable String tracestate) {
    private static final TraceContext NONE = new TraceContext(null, null);
    private static final String PARENT = "traceparent";
    private static final String STATE = "tracestate";

    static TraceContext of(List<Header> headers) {
        TraceContext found = NONE;
        for (int i = 0; i < headers.size(); i++) {
            Header header = headers.get(i);
            if (mayBeOne(header.name().length(), header.value().length)) {
                found = found.with(header.name(), new String(header.value(), ISO_8859_1));
            }
        }
        return found;
    }

    /** Extracts the trace context, and advances the cursor past the last header. */
    static TraceContext of(HeaderCursor headers) {
        TraceContext found = NONE;
        while (headers.next()) {
            if (mayBeOne(headers.nameLength(), headers.valueLength())) {
                found =
                        found.with(
                                text(headers, headers.nameIndex(), headers.nameLength()),
                                text(headers, headers.valueIndex(), headers.valueLength()));
            }
        }
        return found;
    }

    private static String text(HeaderCursor headers, int index, int length) {
        return headers.buffer().toString(index, length, ISO_8859_1);
    }

    private static boolean mayBeOne(int nameLength, int valueLength) {
        return (nameLength == PARENT.length() || nameLength == STATE.length())
                && valueLength > 0
                && valueLength <= MessageSpan.MAX_CHARS;
    }

    private TraceContext with(String name, String value) {
        if (name.equalsIgnoreCase(PARENT)) {
            return new TraceContext(value, tracestate);
        }
        return name.equalsIgnoreCase(STATE) ? new TraceContext(traceparent, value) : this;
    }
}
