// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.rocketmq.grpc.wire;

import java.util.List;

/** The result of a request or of one of its entries. */
public record Status(Code code, String message) {
    public static final Status OK = new Status(Code.OK, "OK");

    /** Combines the statuses of a request's entries into one. The list must not be empty. */
    public static Status ofAll(List<Status> entries) {
        Status first = entries.getFirst();
        return entries.stream().allMatch(each -> each.code == first.code)
                ? first
                : new Status(Code.MULTIPLE_RESULTS, "the entries have different results");
    }

    Encoder write() {
        return new Encoder().number(1, code.number()).text(2, message);
    }
}
