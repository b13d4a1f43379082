// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.management;

import io.netty.handler.codec.http.HttpHeaders;

/**
 * The head of an HTTP request.
 *
 * @param relayNodeId the node that relays the request, or -1
 */
public record Request(String method, String uri, HttpHeaders headers, int relayNodeId) {}
