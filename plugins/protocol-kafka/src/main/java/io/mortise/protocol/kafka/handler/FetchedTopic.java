// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.protocol.kafka.handler;

import io.mortise.protocol.kafka.mapping.TopicIds;
import io.mortise.protocol.kafka.session.KafkaConnection;
import io.mortise.spi.TopicId;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.security.Operation;

import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.FetchableTopicResponse;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/**
 * A topic in a fetch, identified by id, or by name before version 13. Confined to the event loop.
 */
final class FetchedTopic {
    private final Uuid id;
    private final String name;
    private final @Nullable TopicId known;
    private @Nullable Topic topic;
    private Errors error = Errors.NONE;
    private @Nullable FetchableTopicResponse answer;

    FetchedTopic(Uuid id, String name) {
        this.id = id;
        this.name = name;
        this.known = name.isEmpty() ? TopicIds.mortise(id) : null;
    }

    /** Resolves the topic and checks that the client may read it. */
    void refresh(Services services, KafkaConnection connection) {
        Topic found =
                known == null ? services.find(connection, name) : services.find(connection, known);
        error = Access.topicError(connection.identity(), Operation.READ, found, name);
        topic = error == Errors.NONE ? found : null;
    }

    /** Returns the topic, which is null if and only if there is an {@link #error}. */
    @Nullable Topic topic() {
        return topic;
    }

    Errors error() {
        return error;
    }

    /** Returns the topic's entry in the response, creating it for the first partition. */
    FetchableTopicResponse answerIn(FetchResponseData response) {
        FetchableTopicResponse place = answer;
        if (place == null) {
            place = new FetchableTopicResponse().setTopic(name).setTopicId(id);
            response.responses().add(place);
            answer = place;
        }
        return place;
    }

    /** Drops the reference to the response entry once the response is complete. */
    void forgetAnswer() {
        answer = null;
    }
}
