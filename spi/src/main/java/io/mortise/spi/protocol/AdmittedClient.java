// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.protocol;

import io.mortise.spi.broker.Publisher;
import io.mortise.spi.broker.Receiver;
import io.mortise.spi.broker.Sessions;

import org.jspecify.annotations.Nullable;
import org.osgi.annotation.versioning.ProviderType;

/**
 * A client that the kernel has {@linkplain Connection#admit admitted}. Its publisher and its
 * session act as its principal, and keep to the rates of its tenant. The protocol must not charge
 * their messages to a {@link io.mortise.spi.broker.ClientQuota} as well. Methods must be called on
 * the connection's event loop.
 *
 * <p>Over the publish rate, {@code publishable} returns false, also right after the opening. If the
 * protocol publishes more than 1 MiB during such a wait, further messages are refused with {@code
 * BUSY}; for {@code publishExactlyOnce}, the connection is closed. Over the consume rate, the
 * session offers no messages, and resumes by itself.
 *
 * <p>Once the admission has expired or was revoked, publishes are refused and nothing is delivered.
 * After the protocol's handlers have seen {@code channelInactive}, the kernel closes the publisher
 * and the session if they are still open, the latter as {@code ABNORMAL}.
 */
@ProviderType
public interface AdmittedClient {
    /**
     * Opens the client's publisher.
     *
     * @param publishable runs when backpressure ends, after {@link Publisher#publishable} returned
     *     false
     * @throws io.mortise.spi.RefusedException if the admission has ended, or if {@link
     *     io.mortise.spi.broker.Messages#publisher} refuses
     * @throws IllegalStateException if the client has an open publisher
     */
    Publisher openPublisher(Runnable publishable);

    /**
     * Opens or resumes the client's session, as {@link Sessions#open} does.
     *
     * @throws IllegalStateException if the client has a session that is open or being opened
     */
    void openSession(SessionOptions options, Receiver receiver, Sessions.OpenCallback callback);

    /**
     * The components of a {@link Sessions.SessionRequest} that the protocol chooses.
     *
     * @param clientId the client id. All protocols of a tenant share these ids, so a protocol
     *     without them generates a random one
     */
    record SessionOptions(
            String clientId,
            boolean cleanStart,
            long expirySeconds,
            int receiveMaximum,
            Sessions.@Nullable Will will) {}
}
