// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connections.http;

import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpMessage;
import io.netty.handler.codec.http.HttpObjectAggregator;
import io.netty.handler.codec.http.HttpResponseStatus;

import java.util.function.Supplier;

/**
 * Aggregates the parts of a request, and responds in the API's error format if the body is too
 * large.
 */
public final class RequestAggregator extends HttpObjectAggregator {
    private final Supplier<FullHttpResponse> tooLarge;

    public RequestAggregator(int maxBodyBytes, Supplier<FullHttpResponse> tooLarge) {
        super(maxBodyBytes);
        this.tooLarge = tooLarge;
    }

    /** Responds to a client that sends {@code Expect: 100-continue} (RFC 9110, section 10.1.1). */
    @Override
    protected Object newContinueResponse(
            HttpMessage start, int maxContentLength, ChannelPipeline pipeline) {
        Object answer = super.newContinueResponse(start, maxContentLength, pipeline);
        return answer instanceof FullHttpResponse response
                        && response.status().equals(HttpResponseStatus.REQUEST_ENTITY_TOO_LARGE)
                ? tooLarge.get()
                : answer;
    }

    @Override
    protected void handleOversizedMessage(ChannelHandlerContext context, HttpMessage oversized) {
        context.writeAndFlush(tooLarge.get()).addListener(ChannelFutureListener.CLOSE);
    }
}
