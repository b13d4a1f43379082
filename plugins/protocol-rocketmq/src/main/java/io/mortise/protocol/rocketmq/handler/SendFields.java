// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.rocketmq.handler;

/** The header field names of a send request, in their long or single-letter form. */
record SendFields(
        String group,
        String topic,
        String queueId,
        String systemFlag,
        String bornMillis,
        String flag,
        String properties,
        String reconsumeTimes,
        String maxReconsumeTimes,
        String batch) {
    static final SendFields LONG =
            new SendFields(
                    "producerGroup",
                    "topic",
                    "queueId",
                    "sysFlag",
                    "bornTimestamp",
                    "flag",
                    "properties",
                    "reconsumeTimes",
                    "maxReconsumeTimes",
                    "batch");
    static final SendFields SHORT =
            new SendFields("a", "b", "e", "f", "g", "h", "i", "j", "l", "m");
}
