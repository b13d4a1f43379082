// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.testing.protocol;

import org.jspecify.annotations.Nullable;

import java.time.Duration;

/**
 * A client of the protocol under test. One thread uses it at a time. The methods report a refusal
 * or a closed connection by throwing any exception, and must end when their thread is interrupted.
 *
 * <p>A topic is the name of an existing topic with one partition. A text has at most 60 000 bytes
 * in UTF-8, and no line breaks or backslashes. It must be the stored message's value, uncompressed.
 */
public interface ProtocolClient extends AutoCloseable {
    /** Publishes a message, and returns when the broker has acknowledged it. */
    void publish(String topic, String text) throws Exception;

    /**
     * Subscribes to the messages that are published to a topic after this method has returned. The
     * client may also receive earlier ones, and may share the messages with other subscribers, as
     * the consumers of a queue do. A client subscribes once, and does not publish.
     */
    void subscribe(String topic) throws Exception;

    /**
     * Returns the text of the next message, and acknowledges it if the protocol has
     * acknowledgements.
     *
     * @return null if no message arrives within the timeout
     */
    @Nullable String receive(Duration timeout) throws Exception;

    /** Closes the client, even if the broker has closed its connection. */
    @Override
    void close();
}
