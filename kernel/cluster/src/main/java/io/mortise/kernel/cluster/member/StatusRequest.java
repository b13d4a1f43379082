// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.cluster.member;

import io.mortise.kernel.cluster.peer.FrameKind;
import io.mortise.kernel.cluster.peer.PeerCall;
import io.mortise.kernel.metadata.NodeJson;

import org.jspecify.annotations.Nullable;

import java.io.IOException;

/**
 * The payload of a status request, unless that is empty.
 *
 * @param application set by a node that has entered no cluster
 * @param roster set by a member for a node of its roster that is unreachable. That node may have
 *     been emptied, and may not know the member's address
 */
record StatusRequest(Admissions.@Nullable Application application, @Nullable Roster roster) {
    static final StatusRequest EMPTY = new StatusRequest(null, null);

    static final PeerCall<StatusRequest, StatusResponse> CALL =
            new PeerCall<>(
                    FrameKind.STATUS,
                    new PeerCall.Codec<>(StatusRequest::encode, StatusRequest::decode),
                    new PeerCall.Codec<>(NodeJson::encode, StatusResponse::decode));

    private byte[] encode() {
        return equals(EMPTY) ? new byte[0] : NodeJson.encode(this);
    }

    private static StatusRequest decode(byte[] payload) throws IOException {
        return payload.length == 0 ? EMPTY : NodeJson.read(payload, StatusRequest.class);
    }
}
