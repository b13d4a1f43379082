// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.protocol.kafka.session;

import io.mortise.spi.protocol.StatelessProtocolContext;

import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;

/**
 * Maps API keys to their handlers. An API that is not in the table is neither advertised nor
 * accepted.
 */
public final class ApiTable {
    /** An API and its handler, which may forward its requests to the active node. */
    public record Entry(Api api, RequestHandler<ApiMessage> handler, boolean forwarded) {}

    private final @Nullable Entry[] byKey = new @Nullable Entry[128];
    private final List<Entry> entries = new ArrayList<>();

    /** Registers the handler of an API. */
    @SuppressWarnings("unchecked") // the API key determines the message class
    public <Q extends ApiMessage> ApiTable add(Api api, RequestHandler<Q> handler) {
        return add(new Entry(api, (RequestHandler<ApiMessage>) handler, false));
    }

    /**
     * Registers a handler that may forward its requests, and that charges the others to the quotas
     * by itself.
     */
    @SuppressWarnings("unchecked") // the API key determines the message class
    public <Q extends ApiMessage> ApiTable addForwarding(Api api, RequestHandler<Q> handler) {
        return add(new Entry(api, (RequestHandler<ApiMessage>) handler, true));
    }

    private ApiTable add(Entry entry) {
        byKey[entry.api.key()] = entry;
        entries.add(entry);
        return this;
    }

    /** Makes a broker node forward all APIs that have no handler yet. */
    public ApiTable forwardOthers(StatelessProtocolContext context) {
        for (Api api : Api.values()) {
            if (find(api.key()) == null) {
                add(
                        new Entry(
                                api,
                                request -> request.connection().forward(context, request),
                                true));
            }
        }
        return this;
    }

    /** Returns the entry for an API key, or null. */
    public @Nullable Entry find(short key) {
        return key < 0 || key >= byKey.length ? null : byKey[key];
    }

    /** Returns an ApiVersions response that lists all APIs in this table. */
    public ApiVersionsResponseData versions() {
        ApiVersionsResponseData response = new ApiVersionsResponseData();
        for (Entry entry : entries) {
            response.apiKeys()
                    .add(
                            new ApiVersionsResponseData.ApiVersion()
                                    .setApiKey(entry.api.key())
                                    .setMinVersion(advertisedMin(entry))
                                    .setMaxVersion(entry.api.maxVersion()));
        }
        return response;
    }

    /**
     * Returns the lowest advertised version. Produce 0 to 2 are advertised but not supported,
     * because old librdkafka versions use them to detect broker features (KIP-896).
     */
    private static short advertisedMin(Entry entry) {
        return entry.api == Api.PRODUCE ? 0 : entry.api.minVersion();
    }

    /** Returns the response to an ApiVersions request with an unsupported version. */
    ApiVersionsResponseData unsupportedVersion() {
        return versions().setErrorCode(Errors.UNSUPPORTED_VERSION.code());
    }
}
