// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.protocol.kafka.handler;

import io.mortise.protocol.kafka.session.Identity;
import io.mortise.spi.security.Operation;
import io.mortise.spi.security.ResourceType;

/** The rights of one client on transactional ids, as Kafka asks for them. */
final class TransactionAccess {
    private TransactionAccess() {}

    /** To produce under the id. A refusal is told to the log. */
    static boolean write(Identity client, String id) {
        return client.may(Operation.WRITE, ResourceType.TRANSACTION, id)
                || refused(client, Operation.WRITE, id);
    }

    /** For lists. Describe follows from write, unless a rule denies it. */
    static boolean sees(Identity client, String id) {
        return client.may(Operation.DESCRIBE, ResourceType.TRANSACTION, id);
    }

    static boolean describe(Identity client, String id) {
        return sees(client, id) || refused(client, Operation.DESCRIBE, id);
    }

    private static boolean refused(Identity client, Operation operation, String id) {
        client.refused(operation, ResourceType.TRANSACTION, id);
        return false;
    }
}
