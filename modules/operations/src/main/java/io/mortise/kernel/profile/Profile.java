// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.profile;

import java.util.List;

/**
 * A finished recording and its summaries.
 *
 * @param cpu samples of threads that run Java code
 * @param nativeCalls samples of threads that run or wait in native code
 * @param allocation estimated bytes allocated on the heap
 * @param recording the content of a JFR file
 */
@SuppressWarnings("ArrayRecordComponent") // passed through, never compared
public record Profile(
        long durationMillis, View cpu, View nativeCalls, View allocation, byte[] recording) {
    /** The samples of one kind, as a call tree and as the methods with the highest own values. */
    public record View(Frame root, List<Method> hottest) {}

    /** A node of a call tree. Its value includes all callees, also those that are omitted. */
    public record Frame(String name, long value, List<Frame> children) {}

    /** A method, and the value of the samples in which it is at the top of the stack. */
    public record Method(String name, long value) {}
}
