// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.manifest;

/**
 * The stages of an apply, in their order. Denials are added before anything that grants access and
 * are removed after it, so an apply that stops halfway has no denial missing. {@link RuleOrder}
 * chooses the stages of allowing rules.
 */
enum Stage {
    TENANTS,
    /** Before the topics, which refuse all values until their subjects exist. */
    SUBJECTS,
    TOPICS,
    EXCHANGES_AND_QUEUES,
    BINDINGS,
    /**
     * After the bindings, because a limit acts at once and its dead letters need their route. Its
     * steps run one at a time, so that no policy applies before one that outranks it exists.
     */
    POLICIES,
    /** Its steps run one at a time, because the first ones have the denials. */
    RULES,
    /** Removes the allowing rules that a new or changed user must not have. */
    DELETE_RULES_BEFORE_USERS,
    USERS,
    CONNECTORS,
    DELETE_CONNECTORS,
    DELETE_USERS,
    /** Adds the allowing rules that a user must not have before it is changed or deleted. */
    RULES_AFTER_USERS,
    DELETE_ALLOWING_RULES,
    DELETE_DENYING_RULES,
    DELETE_BINDINGS,
    /** Before the topics, which cannot be deleted while a queue has messages pending in them. */
    DELETE_EXCHANGES_AND_QUEUES,
    /** Its steps run one at a time, so that no policy applies after one that outranked it. */
    DELETE_POLICIES,
    /** Late, because the broker may refuse it, which must not hold up the removal of access. */
    DELETE_DATA,
    /** Changes the caller's own user, after which its login may be invalid. */
    CALLER;

    boolean isConcurrent() {
        return this != RULES && this != POLICIES && this != DELETE_POLICIES;
    }
}
