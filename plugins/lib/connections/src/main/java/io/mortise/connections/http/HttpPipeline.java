// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.connections.http;

import io.mortise.spi.Refusal;
import io.mortise.spi.protocol.Connection;
import io.mortise.spi.runtime.MemoryBudget;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpObjectAggregator;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.flow.FlowControlHandler;

import java.util.function.BiFunction;
import java.util.function.ToLongFunction;

/**
 * Sets up the connections of one HTTP listener, so that a request is authenticated before its body
 * is read, and bodies and responses stay within the broker's memory budget. Thread-safe.
 */
public final class HttpPipeline {
    private final MemoryBudget budget;
    private final ToLongFunction<HttpRequest> heapLimit;
    private final BiFunction<HttpResponseStatus, Refusal, FullHttpResponse> refusals;
    private final UnsentResponses unsent;

    /**
     * What the handler of a connection's complete requests needs.
     *
     * @param gate has the result of the current request's login
     * @param bodies has the memory reservation of the current request
     * @param unsent tells whether a response fits into memory
     */
    public record Stages<T>(LoginGate<T> gate, BodyMemory bodies, UnsentResponses unsent) {}

    /**
     * Creates the set-up for a listener.
     *
     * @param heapLimit returns the maximum body size that the heap allows for a request
     * @param refusals creates the response to a refused body, in the error format of the API
     */
    public HttpPipeline(
            MemoryBudget budget,
            ToLongFunction<HttpRequest> heapLimit,
            BiFunction<HttpResponseStatus, Refusal, FullHttpResponse> refusals) {
        this.budget = budget;
        this.heapLimit = heapLimit;
        this.refusals = refusals;
        this.unsent = new UnsentResponses(budget);
    }

    /**
     * Adds all handlers up to the aggregator. The caller then adds the one for complete requests.
     *
     * @param aggregator sets the maximum body size
     * @param beforeLogin handlers that see each request before it is authenticated
     */
    public <T> Stages<T> addTo(
            Connection connection,
            LoginGate.Login<T> login,
            HttpObjectAggregator aggregator,
            ChannelHandler... beforeLogin) {
        var gate = new LoginGate<>(connection, login, refusals);
        var bodies = new BodyMemory(budget, aggregator.maxContentLength(), heapLimit, refusals);
        ChannelPipeline pipeline = connection.channel().pipeline();
        pipeline.addLast(unsent.newHandler(), new HttpServerCodec());
        pipeline.addLast(new FlowControlHandler()); // One read may bring several requests.
        pipeline.addLast(beforeLogin);
        pipeline.addLast(gate, bodies, aggregator);
        return new Stages<>(gate, bodies, unsent);
    }
}
