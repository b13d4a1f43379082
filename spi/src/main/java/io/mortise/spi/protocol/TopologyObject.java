// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.protocol;

import org.jspecify.annotations.Nullable;

import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;

/**
 * A durable exchange, queue, binding or policy; see {@link ProtocolTopology}. Values in arguments
 * and definitions have JSON's types: Boolean, Long, Double, String, List, Map with string keys, or
 * null.
 */
public sealed interface TopologyObject {
    /**
     * An exchange.
     *
     * @param internal true if it accepts messages only from other exchanges
     */
    record ExchangeObject(
            String name, String type, boolean internal, Map<String, @Nullable Object> arguments)
            implements TopologyObject {
        public ExchangeObject {
            arguments = sorted(arguments);
        }
    }

    /** A queue or a stream. */
    record QueueObject(String name, Map<String, @Nullable Object> arguments)
            implements TopologyObject {
        public QueueObject {
            arguments = sorted(arguments);
        }
    }

    /**
     * A binding from the exchange {@code source}. All components together identify it.
     *
     * @param toQueue true if the destination is a queue, false if it is an exchange
     */
    record BindingObject(
            String source,
            String destination,
            boolean toQueue,
            String routingKey,
            Map<String, @Nullable Object> arguments)
            implements TopologyObject {
        public BindingObject {
            arguments = sorted(arguments);
        }
    }

    /**
     * Settings for all queues or exchanges whose names match a regular expression.
     *
     * @param operator true for an operator policy, which sets limits that users cannot raise. The
     *     two kinds have separate names
     */
    record PolicyObject(
            String name,
            boolean operator,
            String pattern,
            String applyTo,
            long priority,
            Map<String, @Nullable Object> definition)
            implements TopologyObject {
        public PolicyObject {
            definition = sorted(definition);
        }
    }

    private static Map<String, @Nullable Object> sorted(Map<String, @Nullable Object> values) {
        return Collections.unmodifiableMap(new TreeMap<String, @Nullable Object>(values));
    }
}
