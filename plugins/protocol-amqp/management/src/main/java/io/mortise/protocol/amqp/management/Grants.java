// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.management;

import io.mortise.spi.TenantId;
import io.mortise.spi.security.AccessRule;
import io.mortise.spi.security.AccessRule.Effect;
import io.mortise.spi.security.AccessRule.PatternType;
import io.mortise.spi.security.Operation;
import io.mortise.spi.security.ResourceType;

import java.util.List;

/**
 * Creates access rules that grant an operation to a user. As in RabbitMQ, the user {@code guest},
 * whose password is well known, is granted access only from the loopback address.
 */
final class Grants {
    private static final List<String> LOOPBACK = List.of("127.0.0.1", "0:0:0:0:0:0:0:1");
    private static final List<String> EVERYWHERE = List.of("*");

    private Grants() {}

    static List<AccessRule> of(
            TenantId tenant,
            String user,
            ResourceType type,
            PatternType patternType,
            String pattern,
            Operation operation) {
        List<String> hosts = user.equals(Guest.NAME) ? LOOPBACK : EVERYWHERE;
        return hosts.stream()
                .map(
                        host ->
                                AccessRule.of(
                                        tenant,
                                        Effect.ALLOW,
                                        AccessRule.USER + user,
                                        host,
                                        type,
                                        patternType,
                                        pattern,
                                        operation))
                .toList();
    }
}
