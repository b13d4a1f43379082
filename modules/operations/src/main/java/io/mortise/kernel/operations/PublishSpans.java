// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.operations;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.kernel.admin.AdminCall;
import io.mortise.kernel.runtime.Stages;
import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.RefusedException;
import io.mortise.spi.broker.Address;
import io.mortise.spi.broker.Message;
import io.mortise.spi.broker.PublishCallback;
import io.mortise.spi.broker.Tracing;
import io.mortise.spi.record.Header;
import io.netty.buffer.Unpooled;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** Adds the messages that a request publishes to the request's trace. */
record PublishSpans(Tracing tracing) {
    /**
     * Publishes one message within a span.
     *
     * @param own the message's headers; if they have no {@code traceparent}, the request's trace
     *     context is added
     * @param publish publishes the message with the final headers
     */
    <T> CompletionStage<T> around(
            AdminCall call,
            Address address,
            byte @Nullable [] value,
            List<Header> own,
            Function<List<Header>, CompletionStage<T>> publish) {
        List<Header> headers = withContext(call, own);
        if (!tracing.active()) {
            return publish.apply(headers);
        }
        var body = value == null ? Unpooled.EMPTY_BUFFER : Unpooled.wrappedBuffer(value);
        PublishCallback ended =
                tracing.publishing(
                        new Tracing.Peer("http", call.tenant(), "", call.rights().host()),
                        new Message(address, body, headers, (byte) 1, false, -1),
                        _ -> {});
        return publish.apply(headers)
                .whenComplete((_, failed) -> ended.completed(failed == null ? null : why(failed)));
    }

    private static List<Header> withContext(AdminCall call, List<Header> own) {
        if (!call.traceContext().containsKey("traceparent") || has(own, "traceparent")) {
            return own;
        }
        List<Header> headers = new ArrayList<>(own);
        new TreeMap<>(call.traceContext())
                .forEach(
                        (name, value) -> {
                            if (!has(own, name)) {
                                headers.add(new Header(name, value.getBytes(UTF_8)));
                            }
                        });
        return headers;
    }

    private static boolean has(List<Header> headers, String name) {
        return headers.stream().anyMatch(it -> it.name().equalsIgnoreCase(name));
    }

    private static Refusal why(Throwable failed) {
        Throwable cause = Stages.cause(failed);
        return cause instanceof RefusedException refused
                ? refused.refusal()
                : new Refusal(Reason.INTERNAL_ERROR, String.valueOf(cause));
    }
}
