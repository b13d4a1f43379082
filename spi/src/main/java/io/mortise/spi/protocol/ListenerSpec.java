// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.protocol;

/**
 * The specification of a stream listener that a plugin requests.
 *
 * @param name the key below {@code listeners:} in mortise.yaml, and the name under which the
 *     endpoint is advertised to clients
 * @param defaultPort the port that the protocol's clients expect
 * @param detector recognises the protocol by a connection's first bytes, so that several plugins
 *     can share a port
 * @param firstFrameTimeoutSeconds the time after which a connection is closed unless the plugin has
 *     called {@link Connection#established}
 * @param secondPortOffset if not 0, the listener also accepts connections on its port plus this
 *     number, unless another listener or process uses that port
 */
public record ListenerSpec(
        String name,
        int defaultPort,
        Detector detector,
        int firstFrameTimeoutSeconds,
        int secondPortOffset) {
    /** Creates the specification of a listener with a single port. */
    public ListenerSpec(
            String name, int defaultPort, Detector detector, int firstFrameTimeoutSeconds) {
        this(name, defaultPort, detector, firstFrameTimeoutSeconds, 0);
    }
}
