// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.node;

import io.mortise.kernel.cluster.peer.PeerLink;
import io.mortise.kernel.delivery.DeliveryServices;
import io.mortise.kernel.mirror.Mirrors;
import io.mortise.kernel.session.BorrowedSessions;

/** The components of a broker node. */
public record BrokerNode(
        NodeCore core,
        DeliveryServices delivery,
        Mirrors mirrors,
        BorrowedSessions sessions,
        PeerLink peers) {}
