// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.access;

/** The specific access requirements. A failure report names the one that the broker violated. */
enum Clause {
    /** An internal topic that holds no copies can be read despite a denial of another topic. */
    TOPIC_WITHOUT_COPIES_STAYS_OPEN,

    /** A queue can dead-letter to {@code amq.topic} despite a denial that its target avoids. */
    DEAD_LETTER_ROUTE_DESPITE_UNRELATED_DENIAL,

    /** A dead letter routing key counts if a policy supplies it. */
    DEAD_LETTER_KEY_FROM_POLICY,

    /** A token's user enters a tenant without isolation while it can have no namesake there. */
    TOKEN_USER_WITHOUT_NAMESAKE,

    /** A route forwards no dead letter whose origin or target its author is denied later. */
    DEAD_LETTER_AFTER_LATER_DENIAL,

    /** A route forwards no message of a queue that it taps, once its author is denied the queue. */
    DEAD_LETTER_OF_DENIED_TAP,

    /** An exclusive queue keeps no message that its user may not read. */
    EXCLUSIVE_QUEUE_DROPS_DENIED,

    /** A wildcard subscriber that has left has not changed the retention of a topic. */
    WILDCARD_LEAVES_RETENTION,

    /** A denied queue or exchange is read through its topic only by a rule that names it. */
    DENIED_SOURCE_READ_THROUGH_TOPIC,

    /** A denied queue or exchange is not written through its topic. */
    DENIED_DESTINATION_WRITTEN_THROUGH_TOPIC,

    /** A connector copies nothing that is published after its author has lost the right. */
    CONNECTOR_FOLLOWS_ITS_AUTHOR
}
