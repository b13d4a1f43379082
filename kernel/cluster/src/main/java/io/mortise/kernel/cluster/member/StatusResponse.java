// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.cluster.member;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;

/**
 * A node's response to a status request.
 *
 * @param peers the node's setting {@code cluster.peers}, sorted by id
 * @param members the stored directory ids by node id; empty until the node has stored them
 * @param wallMillis the node's time when it responded
 * @param report the node's report, or null if it could not create one
 */
record StatusResponse(
        int nodeId,
        String directoryId,
        List<String> peers,
        Map<Integer, String> members,
        long wallMillis,
        @Nullable NodeReport report) {
    private static final ObjectMapper JSON =
            new ObjectMapper().disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES);

    StatusResponse {
        peers = List.copyOf(peers);
        members = Map.copyOf(members);
        if (!MemberStore.isDirectoryId(directoryId)
                || !members.values().stream().allMatch(MemberStore::isDirectoryId)) {
            throw new IllegalArgumentException("invalid directory id");
        }
    }

    static StatusResponse decode(byte[] json) throws IOException {
        StatusResponse response = JSON.readValue(json, StatusResponse.class);
        if (response == null) {
            throw new IOException("the response is null");
        }
        return response;
    }

    byte[] encode() {
        try {
            return JSON.writeValueAsBytes(this);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
