// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.partition.settings;

import io.mortise.spi.broker.Topic;

import org.jspecify.annotations.Nullable;

/** The place to which broker nodes write the records of a topic. */
public enum WritePath {
    MEMBERS,
    STORE,
    JOURNAL;

    /** Returns the path that is in effect for a topic, whose other configs may rule its own out. */
    public static WritePath of(@Nullable Topic topic) {
        return topic instanceof GenerationalTopic it ? it.tierSettings().writePath() : MEMBERS;
    }
}
